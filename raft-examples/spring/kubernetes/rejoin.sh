#!/usr/bin/env bash
# Follows recover.sh or restore.sh: copies and deletes the volumes of the other pods, and starts these pods.
. "$(dirname "$0")/common.sh"
remove_permission

replicas=$(statefulset .spec.replicas)
[[ $replicas != 0 ]] || fail "no pod is running. First run recover.sh or restore.sh"
if [[ $replicas == 1 ]]; then
  first=$(statefulset .spec.ordinals.start)
  pod=jobs-${first:-0}
  balsa leader
  voters=$(balsa members | awk '$2 == "voter" { print $1 }')
  [[ $voters == "$pod" ]] || fail "$pod is not the only voter. First run recover.sh or restore.sh"

  unmount_volume # after an interrupted run
  pods=$(pods_with_volume)
  for other in $pods; do # the new cluster refuses whatever is left of the old one
    [[ $other != "$pod" ]] || continue
    copy_volume "$other"
    kubectl delete "pvc/data-$other"
  done
  kubectl patch statefulset/jobs -p 'spec: {replicas: 3, ordinals: {start: 0}}'
fi
for i in 0 1 2; do
  await_pod "jobs-$i"
done
balsa status --wait=600
balsa members

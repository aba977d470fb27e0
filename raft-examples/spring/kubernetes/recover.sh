#!/usr/bin/env bash
# Makes one pod the only voter of a new cluster, with the data on its volume or in an earlier copy of that volume.
# Commands that had not reached this pod are lost.
. "$(dirname "$0")/common.sh"
pod=${1-}
copy=${2-}
[[ $pod =~ ^jobs-[0-9]+$ ]] || fail "usage: $0 POD [COPY], for example jobs-1"
if [[ -n $copy ]]; then
  [[ ${copy##*/} == "$pod.tgz" ]] || fail "the copy must be a file $pod.tgz: $copy"
  gzip -t < "$copy"
fi
claim=$(kubectl get "pvc/data-$pod" --ignore-not-found -o name)
[[ -n $claim || -n $copy ]] || fail "$pod has no volume"
remove_permission
stop_broken_cluster

[[ -z $claim ]] || copy_volume "$pod"
if [[ -n $copy ]]; then
  kubectl delete "pvc/data-$pod" --ignore-not-found
  create_volume "$pod"
fi
mount_volume "$pod"
[[ -z $copy ]] || kubectl exec -i jobs-repair -- tar -C /data --strip-components=1 -xzf - < "$copy"
kubectl exec jobs-repair -- balsa recover --take /data/raft --accept-data-loss
unmount_volume
start_only "$pod"

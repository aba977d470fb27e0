#!/usr/bin/env bash
# Copies and deletes all volumes, and makes jobs-0 the only voter of a new cluster, with the state of a backup.
. "$(dirname "$0")/common.sh"
[[ -f ${1-} ]] || fail "usage: $0 BACKUP_FILE"
remove_permission
await_tool
kubectl exec -i deploy/jobs-tool -- balsa restore - < "$1" # only verifies it
stop_broken_cluster

pods=$(pods_with_volume)
for pod in $pods; do
  copy_volume "$pod"
done
for pod in $pods; do
  kubectl delete "pvc/data-$pod"
done

create_volume jobs-0
mount_volume jobs-0
kubectl exec -i jobs-repair -- balsa restore - --data /data/raft --node jobs-0 --address jobs-0.jobs:7001 \
  --members jobs-1=jobs-1.jobs:7001,jobs-2=jobs-2.jobs:7001 < "$1"
unmount_volume
start_only jobs-0

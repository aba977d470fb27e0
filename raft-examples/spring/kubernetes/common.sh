# shellcheck shell=bash
# The steps that the scripts share. They use the current context and namespace of kubectl.
set -euo pipefail
folder=$(dirname "$0")

fail() { echo "$*" >&2; exit 1; }
balsa() { kubectl exec deploy/jobs-tool -- balsa "$@"; }
statefulset() { kubectl get statefulset/jobs -o "jsonpath={$1}"; }
pods_with_volume() { kubectl get pvc -o name | sed -En 's|.*/data-(jobs-[0-9]+)$|\1|p'; }
await_tool() { kubectl rollout status deploy/jobs-tool --timeout=5m; }

# Prints the status, and fails only if the tool cannot run.
status() { kubectl exec deploy/jobs-tool -- sh -c 'balsa status || true'; }

# Waits until Kubernetes creates new pods from the latest template.
await_template() {
  local generation
  generation=$(statefulset .metadata.generation)
  kubectl wait statefulset/jobs "--for=jsonpath={.status.observedGeneration}=$generation" --timeout=1m
}

await_pod() {
  kubectl wait --for=create "pod/$1" --timeout=5m
  kubectl wait --for=condition=Ready "pod/$1" --timeout=15m
}

# With a valid permission, empty pods could create a second cluster.
remove_permission() { kubectl delete configmap jobs-bootstrap --ignore-not-found; }

# Stops all pods, unless they may work and nobody has told them to stop.
stop_broken_cluster() {
  local nodes replicas ready
  nodes=$(status)
  replicas=$(statefulset .spec.replicas)
  if [[ $replicas != 0 ]] && grep -E '^jobs-[0-9]+ +leader ' <<< "$nodes"; then
    fail "the cluster has a leader. To give it up anyway, first run: kubectl scale statefulset/jobs --replicas=0"
  fi
  ready=$(statefulset .status.readyReplicas) # the tool sees no leader either if it cannot connect
  if [[ $replicas != 0 && ${ready:-0} != 0 ]]; then
    fail "a pod is ready. To give up the cluster anyway, first run: kubectl scale statefulset/jobs --replicas=0"
  fi
  kubectl scale statefulset/jobs --replicas=0
  kubectl delete pod -l app=jobs # waits until they are gone
  unmount_volume                 # after an interrupted run
}

start_only() {
  kubectl patch statefulset/jobs -p "spec: {replicas: 1, ordinals: {start: ${1#jobs-}}}"
  await_pod "$1"
  echo "Only $1 is running. Check your data, and then run rejoin.sh."
}

# Starts the repair pod on the volume of a stopped pod.
mount_volume() {
  local image
  image=$(kubectl get deploy/jobs-tool -o 'jsonpath={.spec.template.spec.containers[0].image}')
  sed "s|IMAGE|$image|; s|CLAIM|data-$1|" "$folder/repair.yaml" | kubectl create -f -
  kubectl wait --for=condition=Ready pod/jobs-repair --timeout=5m
}

unmount_volume() { kubectl delete pod jobs-repair --ignore-not-found; }

# Copies the volume of a stopped pod to a new directory. Only a complete copy gets the ending .tgz.
copy_volume() {
  local directory
  directory=$(mktemp -d "copy-$(date -u +%FT%H%M%SZ)-XXXXXX")
  mount_volume "$1"
  kubectl exec jobs-repair -- tar -C /data --exclude=lost+found -czf - . > "$directory/incomplete"
  gzip -t < "$directory/incomplete"
  mv "$directory/incomplete" "$directory/$1.tgz"
  echo "copied the volume of $1 to $directory/$1.tgz"
  unmount_volume
}

# Creates an empty claim for a pod from the StatefulSet's template.
create_volume() {
  statefulset '.spec.volumeClaimTemplates[0]' | sed "s/\"name\":\"data\"/\"name\":\"data-$1\"/" | kubectl create -f -
}

#!/usr/bin/env bash
# Replaces each pod that is older than the StatefulSet's template, as soon as the cluster can do without it.
. "$(dirname "$0")/common.sh"
await_tool

await_template
latest=$(statefulset .status.updateRevision)
replicas=$(statefulset .spec.replicas)
members=$(balsa members)

for ((i = replicas - 1; i >= 0; i--)); do
  pod=jobs-$i
  kubectl wait --for=create "pod/$pod" --timeout=5m
  revision=$(kubectl get "pod/$pod" -o 'jsonpath={.metadata.labels.controller-revision-hash}')
  if [[ $revision != "$latest" ]]; then
    if grep -qw "$pod" <<< "$members"; then # the other pods are clients
      balsa can-stop "$pod" --wait=120
    fi
    kubectl delete "pod/$pod"
  fi
  await_pod "$pod"
done
balsa status --wait=120

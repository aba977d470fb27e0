#!/usr/bin/env bash
# Lets the empty pods create a new cluster, and then removes the permission again.
. "$(dirname "$0")/common.sh"
trap remove_permission EXIT
await_tool

ready=$(statefulset .status.readyReplicas)
if [[ ${ready:-0} == 0 ]]; then
  tomorrow=$(date -u -d tomorrow +%F 2> /dev/null || date -u -v+1d +%F)
  remove_permission
  kubectl create configmap jobs-bootstrap "--from-literal=until=$tomorrow"
  kubectl delete pod -l app=jobs # they read the date only at startup
fi
balsa status --wait=600

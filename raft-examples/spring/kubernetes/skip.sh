#!/usr/bin/env bash
# Restarts all pods with the option that skips a command. The command's effect is lost.
. "$(dirname "$0")/common.sh"
[[ ${1-} == -Dbalsa.skip=?* ]] || fail "usage: $0 -Dbalsa.skip=GROUP:INDEX"

nodes=$(status)
executed=$(awk -v last="${1##*:}" '$1 ~ /^jobs-/ && $4 == "OK" && $6 >= int(last)' <<< "$nodes") # $6 is APPLIED
[[ -z $executed ]] || fail "a node is OK, and has executed the command. Nothing was skipped"$'\n'"$executed"
ready=$(statefulset .status.readyReplicas) # the tool sees no OK either if it cannot connect
[[ ${ready:-0} == 0 ]] || fail "a pod is ready, so it may have executed the command. If it is only a client, scale it away"
logs=$(kubectl logs -l app=jobs --tail=-1)
grep -qwF -e "$1" <<< "$logs" || fail "no pod has logged $1. Nothing was skipped"
kubectl set env statefulset/jobs "JDK_JAVA_OPTIONS=$1" # Java reads it in addition to JAVA_TOOL_OPTIONS
await_template
kubectl delete pod -l app=jobs # all at once, because no pod becomes ready without a majority
balsa status --wait=600

#!/usr/bin/env bash
# Restarts all pods with the option that skips a command. The command's effect is lost.
. "$(dirname "$0")/common.sh"
[[ ${1-} == -Dbalsa.skip=?* ]] || fail "usage: $0 -Dbalsa.skip=GROUP:INDEX"

nodes=$(status)
if grep -E '^jobs-[0-9]+ +[^ ]+ +[0-9]+ +OK ' <<< "$nodes"; then
  fail "a node is OK, so it may have executed the command. Nothing was skipped"
fi
kubectl set env statefulset/jobs "JDK_JAVA_OPTIONS=$1" # Java reads it in addition to JAVA_TOOL_OPTIONS
await_template
kubectl delete pod -l app=jobs # all at once, because no pod becomes ready without a majority
balsa status --wait=600

#!/usr/bin/env bash
# Gives one pod an empty volume, if the other nodes work. The pod then gets the state from them.
. "$(dirname "$0")/common.sh"
pod=${1-}
[[ $pod =~ ^jobs-[0-9]+$ ]] || fail "usage: $0 POD, for example jobs-1"
remove_permission

nodes=$(status)
members=$(balsa members)
echo "$nodes"
awk -v pod="$pod" '$1 != pod && $2 == "leader" { found = 1 } END { exit !found }' <<< "$nodes" ||
  fail "no other node leads. If $pod does, run: balsa leader transfer"
while read -r node role _; do
  [[ $node == NODE || $node == "$pod" ]] && continue
  [[ $role == voter ]] || fail "$node is not a voter, but $role. Wait until it has caught up"
  grep -Eq "^$node +[^ ]+ +[0-9]+ +OK " <<< "$nodes" || fail "$node is not OK. Repair it first"
done <<< "$members"

kubectl delete "pvc/data-$pod" "pod/$pod" --ignore-not-found
await_pod "$pod"
balsa status --wait=600

#!/usr/bin/env bash
# Tests the folder kubernetes in the cluster that kubectl uses. docs/internals/testing.md explains how.
set -euo pipefail
cd "$(dirname "$0")"
rm -rf target/kubernetes
mkdir -p target/kubernetes/keys
cp kubernetes/* target/kubernetes
cd target/kubernetes

kubectl() { command kubectl --namespace balsa-test "$@"; }
export -f kubectl # for the scripts
step() { echo "$(date +%T) $*"; }
service=http://localhost/api/v1/namespaces/balsa-test/services/jobs-http:http/proxy
request() { curl -sS --fail-with-body --max-time 20 --unix-socket proxy -H 'Content-Type: text/plain' "$service/$@"; }
leader() { request actuator/balsa | sed 's/.*"leader":"\([^"]*\)".*/\1/'; }
await_new() { # a pod that was deleted or added
  kubectl wait --for=create "pod/$1" --timeout=1m > status
  kubectl wait --for=condition=Ready "pod/$1" --timeout=10m > status
}

cleanup() {
  kill $(jobs -p)
  [ -z "${node-}" ] || kubectl uncordon "$node"
  command kubectl delete namespace balsa-test
}
trap cleanup EXIT

step "start of three pods"
command kubectl create namespace balsa-test
kubectl label namespace balsa-test pod-security.kubernetes.io/enforce=restricted
./certificates.sh keys 2> keys.log
kubectl apply -k .
./bootstrap.sh

command kubectl proxy --unix-socket=proxy > proxy.log &
until request jobs/tick -X PUT -d '*/2 * * * * *' > response 2>&1; do sleep 1; done
for i in 0 1 2 3 4; do # also of pods that do not exist yet; some lines are read twice
  while sleep 0.5; do kubectl logs -f jobs-$i >> jobs-$i.log 2> logs-$i.err || :; done &
done
for i in 1 2 3 4; do
  while sleep 0.05; do
    request jobs > response-$i 2>&1 || { date; cat response-$i; } >> failures
    request jobs/client-$i -X PUT -d '0 0 0 1 1 *' > response-$i 2>&1 || { date; cat response-$i; } >> failures
  done &
done

pod=$(leader)
node=$(kubectl get pod "$pod" -o 'jsonpath={.spec.nodeName}')
step "maintenance of the machine of the leader, $pod"
kubectl drain "$node" --pod-selector=app=jobs
kubectl uncordon "$node"
node=
await_new "$pod"

pod=$(leader)
step "loss of the volume of the leader, $pod"
kubectl delete "pvc/data-$pod" "pod/$pod"
await_new "$pod"

step "two more pods, which are clients of the nodes"
kubectl scale statefulset jobs --replicas=5
await_new jobs-3
await_new jobs-4

step "upgrade of all pods, with two more nodes"
sed 's/count: 3/count: 5/; s/jobs-2.jobs:7001/&,jobs-3.jobs:7001,jobs-4.jobs:7001/' ../../kubernetes/kustomization.yaml > kustomization.yaml
kubectl apply -k .
./rollout.sh
request actuator/balsa | grep '"id":"jobs-3".*"id":"jobs-4"' > status

step "check of the requests and of the runs of the job"
[ ! -e failures ] || { cat failures; exit 1; }
sort -u jobs-?.log | sed -n 's/.*tick: completed the run of //p' | sort > runs
awk -F '[T:Z]' '{ time = $2 * 3600 + $3 * 60 + $4 }
  NR > 1 && (time - last + 86400) % 86400 != 2 { print "lost or repeated before " $0; wrong = 1 }
  { last = time }
  END { print NR " runs"; exit wrong || NR == 0 }' runs

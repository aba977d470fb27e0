#!/usr/bin/env bash
# Checks the alert rules and the dashboard against a Prometheus that scrapes the Spring example, while nodes are killed.
# Needs prometheus, promtool, curl and jq. Takes about 6 minutes.
set -euo pipefail
cd "$(dirname "$0")"
example=../../../raft-examples/spring
address=localhost:9190
work=$(mktemp -d)
trap 'kill $(jobs -p); wait; rm -r "$work"' EXIT

step() { echo "$(date +%T) $*"; }
query() { curl -sf "http://$address/api/v1/query" --data-urlencode "query=$1" | jq -r ".data.result[] | $2"; }
has_data() { [ -n "$(query "$1" '.value[1] | select(. != "NaN")')" ]; }
leader() { query 'balsa_raft_is_leader == 1' .metric.node; }
firing() { # without the alert that a busy machine causes
  query 'ALERTS{alertstate="firing", alertname!="BalsaSlowRequests"}' '.metric | .condition // .alertname' | sort -u | xargs
}
fire() { [ "$(firing)" = "$*" ]; }
is_quiet() { has_data 'sum(balsa_raft_ready) == 3' && [ -z "$(firing)" ]; }
await() {
  local end=$((SECONDS + 240))
  until "$@"; do
    [ $SECONDS -lt $end ] || { echo "timed out: $*; firing: $(firing)" >&2; exit 1; }
    sleep 1
  done
}
check_dashboard() { # a pattern for the queries that may be empty
  jq -r '.panels[].targets[].expr' dashboard.json | grep -Ev "$1" |
    sed 's/\$job/balsa/g; s/\$__rate_interval/1m/g' |
    while read -r expr; do
      has_data "max_over_time(($expr)[1m:2s])" || { echo "no data: $expr" >&2; exit 1; }
    done
}
write() { curl -sf -o "$work/job" -X PUT -H 'Content-Type: text/plain' -d '* * * * * *' localhost:8101/jobs/check; }

promtool check rules alerts.yml
promtool test rules alerts-test.yml
cat > "$work/prometheus.yml" << END
global: {scrape_interval: 2s, evaluation_interval: 2s}
rule_files: [$PWD/alerts.yml]
scrape_configs:
  - job_name: balsa
    metrics_path: /actuator/prometheus
    static_configs: [{targets: [localhost:8101, localhost:8102, localhost:8103]}]
END

prometheus --config.file="$work/prometheus.yml" --storage.tsdb.path="$work/data" --web.listen-address=$address \
  2> "$work/log" &

step "a healthy cluster has no alert"
$example/cluster.sh &
cluster=$!
await write
await is_quiet
sleep 70 # longer than a state or condition needs to fire
[ -z "$(firing)" ] || { echo "firing: $(firing)" >&2; exit 1; }
check_dashboard 'balsa_raft_(state|condition)'

step "the leader is killed"
kill -9 "$(cat "$example/target/$(leader).pid")"
await fire BalsaNodeDown VOTER_MISSING
check_dashboard balsa_raft_state
has_data 'balsa_raft_leader_changes_total{reason="connection"} == 1'

step "the next leader is killed"
kill -9 "$(cat "$example/target/$(leader).pid")"
await has_data 'ALERTS{alertname="BalsaNoNodeReady", alertstate="firing"}'

step "the last node stops"
kill $cluster
await fire BalsaClusterDown BalsaNodeDown

step "all alerts resolve after a restart"
$example/cluster.sh &
await is_quiet
step passed

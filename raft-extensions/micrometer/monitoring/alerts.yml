# Prometheus alert rules for Balsa. Scrape each cluster in its own job, whose name starts with "balsa".
groups:
  - name: balsa
    rules:
      - alert: BalsaClusterDown
        expr: max by (job) (up{job=~"balsa.*"}) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Prometheus reaches no node of {{ $labels.job }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#no-leader
      - alert: BalsaNoNodeReady
        expr: max by (job, group) (balsa_raft_ready) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "No node of {{ $labels.job }}{{ with $labels.group }}, group {{ . }},{{ end }} can serve requests"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#no-node-is-ready
      - alert: BalsaNodeDown
        expr: up{job=~"balsa.*"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Prometheus does not reach {{ $labels.instance }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#a-node-does-not-start
      - alert: BalsaNodeUnhealthy
        expr: balsa_raft_state{state!="OK"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} is {{ $labels.state }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#states
      - alert: BalsaCondition
        expr: balsa_raft_condition == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} reports {{ $labels.condition }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#conditions
      - alert: BalsaLeaderFlapping
        expr: sum by (job, group) (increase(balsa_raft_leader_changes_total{reason=~"connection|silence"}[15m])) > 3.5
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} lost its leader more than 3 times in 15 minutes"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#the-leader-changes-often
      - alert: BalsaSlowRequests
        expr: rate(balsa_raft_requests_slow_total[2m]) > 0 or rate(balsa_host_requests_slow_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests on {{ $labels.node }} keep taking more than half an election timeout"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#requests-are-slow
      - alert: BalsaRequestsRejected
        expr: rate(balsa_raft_requests_rejected_total[2m]) > 0 or rate(balsa_host_requests_rejected_total[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} keeps refusing requests"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#requests-fail
      - alert: BalsaCommandSkipped
        expr: increase(balsa_raft_commands_skipped_total[15m]) > 0 or increase(balsa_host_commands_skipped_total[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "a command has thrown an exception on {{ $labels.node }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#conditions
      - alert: BalsaGroupsNotReady
        expr: balsa_host_groups_not_ready_groups > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.node }} cannot serve requests"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#states
      - alert: BalsaGroupsCondition
        expr: balsa_host_condition_groups > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} groups on {{ $labels.node }} report {{ $labels.condition }}"
          runbook_url: https://balsa-raft.github.io/balsa/operate/troubleshooting.html#conditions

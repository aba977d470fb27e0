# The rules that a killed node does not trigger. check.sh runs this file with promtool.
rule_files: [alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'balsa_raft_state{node="n1", state="BLOCKED"}', values: 0x4 1x14 0x20}
      - {series: 'balsa_raft_leader_changes_total{node="n1", reason="silence"}', values: 0x4 1+1x14 15x20}
      - {series: 'balsa_raft_requests_slow_total{node="n1"}', values: 0x4 1+1x14 15x20}
      - {series: 'balsa_raft_commands_skipped_total{node="n1"}', values: 0x4 1x35}
      - {series: 'balsa_host_requests_rejected_total{node="n1"}', values: 0x4 1+1x14 15x20}
      - {series: 'balsa_host_groups_not_ready_groups{node="n1"}', values: 0x4 7x14 0x20}
      - {series: 'balsa_host_condition_groups{node="n1", condition="DISK"}', values: 0x4 7x14 0x20}
      # Planned transfers and a single slow request are no reason for an alert.
      - {series: 'balsa_raft_leader_changes_total{node="n2", reason="transfer"}', values: 0+1x40}
      - {series: 'balsa_raft_requests_slow_total{node="n2"}', values: 0x13 1x26}
    promql_expr_test:
      - {expr: ALERTS, eval_time: 4m, exp_samples: []}
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="BalsaNodeUnhealthy"}', value: 1}
          - {labels: '{alertname="BalsaLeaderFlapping"}', value: 1}
          - {labels: '{alertname="BalsaSlowRequests"}', value: 1}
          - {labels: '{alertname="BalsaRequestsRejected"}', value: 1}
          - {labels: '{alertname="BalsaCommandSkipped"}', value: 1}
          - {labels: '{alertname="BalsaGroupsNotReady"}', value: 1}
          - {labels: '{alertname="BalsaGroupsCondition"}', value: 1}
      - {expr: ALERTS, eval_time: 40m, exp_samples: []}
  - interval: 15s
    input_series:
      # All state machines stop after a minute, but the cluster keeps its leader.
      - {series: 'balsa_raft_has_leader{job="stopped", node="n1"}', values: 1x40}
      - {series: 'balsa_raft_ready{job="stopped", node="n1"}', values: 1x3 0x20 1x15}
      - {series: 'balsa_raft_ready{job="stopped", node="n2"}', values: 1x3 0x20 1x15}
      # A ready group does not hide another group of the same hosts.
      - {series: 'balsa_raft_ready{job="hosts", group="stopped", node="h1"}', values: 1x3 0x20 1x15}
      - {series: 'balsa_raft_ready{job="hosts", group="working", node="h1"}', values: 1x40}
      # Neither a single stopped node nor an election is an outage.
      - {series: 'balsa_raft_ready{job="working", node="n1"}', values: 0x40}
      - {series: 'balsa_raft_ready{job="working", node="n2"}', values: 1x10 0 1x28}
    promql_expr_test:
      - expr: count by (job, group) (last_over_time(ALERTS{alertstate="firing", severity="critical"}[10m]))
        eval_time: 10m
        exp_samples:
          - {labels: '{job="stopped"}', value: 1}
          - {labels: '{job="hosts", group="stopped"}', value: 1}
      - {expr: ALERTS, eval_time: 10m, exp_samples: []}

apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: jobs}
spec:
  selector: {matchLabels: {app: jobs}}
  podMetricsEndpoints:
    - port: http
      path: /actuator/prometheus
      interval: 15s
      relabelings:                  # the alerts need a job for each cluster, whose name starts with "balsa"
        - {action: replace, targetLabel: job, replacement: balsa-jobs}

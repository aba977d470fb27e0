# The tool has a pod of its own, because a forwarded port would break whenever a node restarts.
apiVersion: v1
kind: ConfigMap
metadata: {name: jobs-tool}
data:
  BALSA_TOOL_CLUSTER_NAME: jobs
  BALSA_TOOL_CERTIFICATE: /tls/ops.pem
  BALSA_TOOL_KEY: /tls/ops.key
  BALSA_TOOL_AUTHORITIES: /tls/authorities.pem
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: jobs-tool}
spec:
  strategy: {type: Recreate}        # so that no command starts in a pod that is about to stop
  selector: {matchLabels: {app: jobs-tool}}
  template:
    metadata: {labels: {app: jobs-tool}}
    spec:
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: tool
          image: example/balsa
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          command: [sleep, infinity]
          envFrom: [{configMapRef: {name: jobs-tool}}, {configMapRef: {name: jobs-members}}]
          volumeMounts: [{name: tls, mountPath: /tls, readOnly: true}]
      volumes: [{name: tls, secret: {secretName: jobs-tool, defaultMode: 0440}}]

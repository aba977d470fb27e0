apiVersion: batch/v1
kind: CronJob
metadata: {name: jobs-backup}
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3000   # a backup that hangs must not block the next one
      template:
        spec:
          restartPolicy: Never
          securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
          initContainers:           # the upload starts only if the backup is complete
            - name: backup
              image: example/balsa
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              command: [sh, -c, "balsa backup /backup/$(date -u +%FT%H%M%SZ).backup"]
              envFrom: [{configMapRef: {name: jobs-tool}}, {configMapRef: {name: jobs-members}}]
              volumeMounts: [{name: backup, mountPath: /backup}, {name: tls, mountPath: /tls, readOnly: true}]
          containers:
            - name: upload
              image: rclone/rclone:1
              securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
              command: [rclone, copy, /backup, "backups:jobs", --config=/rclone/rclone.conf]
              volumeMounts: [{name: backup, mountPath: /backup}, {name: rclone, mountPath: /rclone, readOnly: true}]
          volumes:
            - {name: backup, emptyDir: {}}  # needs room for one snapshot
            - {name: tls, secret: {secretName: jobs-tool, defaultMode: 0440}}
            - {name: rclone, secret: {secretName: jobs-rclone, defaultMode: 0440}}

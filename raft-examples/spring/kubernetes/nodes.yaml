apiVersion: v1
kind: Service
metadata: {name: jobs}              # gives each pod a name of its own, for example jobs-0.jobs
spec:
  clusterIP: None
  publishNotReadyAddresses: true    # the nodes must find each other before they are ready
  selector: {app: jobs}
  ports: [{name: raft, port: 7001}]
---
apiVersion: v1
kind: Service
metadata: {name: jobs-http}         # sends the requests of clients to the pods that are ready
spec:
  selector: {app: jobs}
  ports: [{name: http, port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: jobs}
spec:
  serviceName: jobs
  ordinals: {start: 0}              # recover.sh changes this for a while
  podManagementPolicy: Parallel     # a new cluster starts when all its members are running
  updateStrategy: {type: OnDelete}  # rollout.sh replaces the pods, because Kubernetes does not ask `balsa can-stop`
  selector: {matchLabels: {app: jobs}}
  template:
    metadata: {labels: {app: jobs}}
    spec:
      terminationGracePeriodSeconds: 90
      securityContext: {runAsNonRoot: true, runAsUser: 1000, fsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
      topologySpreadConstraints:
        - maxSkew: 1                # each pod on a machine of its own; a tainted machine counts as a free one
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector: {matchLabels: {app: jobs}}
        - maxSkew: 1                # with three zones, use DoNotSchedule
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app: jobs}}
      containers:
        - name: jobs
          image: example/jobs
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          ports: [{name: http, containerPort: 8080}, {name: raft, containerPort: 7001}]
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: BALSA_MEMBERS, valueFrom: {configMapKeyRef: {name: jobs-members, key: BALSA_NODES}}}
            - {name: BALSA_DATA, value: /data/raft}
            - name: BALSA_BOOTSTRAP_UNTIL   # the last day on which empty pods may create a new cluster
              valueFrom: {configMapKeyRef: {name: jobs-bootstrap, key: until, optional: true}}
            - {name: BALSA_TLS_CLUSTER, value: jobs}
            - {name: BALSA_TLS_CERTIFICATE, value: /tls/$(POD).pem}
            - {name: BALSA_TLS_KEY, value: /tls/$(POD).key}
            - {name: BALSA_TLS_AUTHORITIES, value: /tls/authorities.pem}
            - {name: BALSA_TLS_ADMINISTRATORS, value: ops}
            - name: JAVA_TOOL_OPTIONS   # a restarted pod has a new address, which Java would ignore for 30 s
              value: -Dsun.net.inetaddr.ttl=5 -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError
          startupProbe:             # a large state takes long to load
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            failureThreshold: 300
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
          lifecycle:
            preStop: {sleep: {seconds: 5}}  # until no client sends requests to this pod any more
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}   # no CPU limit, because a throttled leader loses its leadership
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - {name: tls, secret: {secretName: jobs-tls, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        # storageClassName: ssd     # local disks or block volumes, not a shared file system
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 10Gi}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget           # the maintenance of a machine stops one pod at a time
metadata: {name: jobs}
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: jobs}}

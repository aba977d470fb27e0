# A three-node cluster of the Spring example. docs/operate/kubernetes.md explains these files.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - nodes.yaml
  - tool.yaml
  # - backup.yaml                   # needs the secret jobs-rclone
  # - monitor.yaml                  # needs the Prometheus Operator
images:
  - {name: example/jobs, newName: example/jobs, newTag: "1"}
  - {name: example/balsa, newName: example/balsa, newTag: "1"}
replicas:
  - {name: jobs, count: 3}
configMapGenerator:
  - name: jobs-members              # the member list of the nodes, the tool and the backups
    literals:
      - BALSA_NODES=jobs-0.jobs:7001,jobs-1.jobs:7001,jobs-2.jobs:7001

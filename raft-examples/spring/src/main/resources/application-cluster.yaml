# Three processes on one machine. In an IDE or a test, the service needs no profile, and runs a single node.
balsa:
  members: n1=localhost:7101, n2=localhost:7102, n3=localhost:7103
  data: target/data/${balsa.id}
  insecure: true

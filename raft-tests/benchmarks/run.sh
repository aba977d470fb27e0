#!/usr/bin/env bash
# Builds the library and runs a benchmark from the repository's root:
#   raft-tests/benchmarks/run.sh cluster [--outstanding 1,64,512] [--seconds 8] [--warmup 5] [--reads] [--clients] [--tls]
#   raft-tests/benchmarks/run.sh catch-up [--parts log,snapshot,capture,heap] [--entries 200000] [--state 256]
#     [--captured 1024] [--received 1024] [--load 64]   (sizes in MiB)
#   raft-tests/benchmarks/run.sh groups [--groups 1000] [--outstanding 8] [--warmup 40] [--rounds 5] [--seconds 5] [--restart]
#     [--timeout 1]
#   raft-tests/benchmarks/run.sh soak [--minutes 60] [--groups 1] [--state 256] [--rate N] [--warmup 180] [--restart 600]
#     [--interval 60] [--payload 1024] [--plot ABSOLUTE_PATH]
#   raft-tests/benchmarks/run.sh reads [--outstanding 512,64,1] [--warmup 60] [--rounds 5] [--seconds 3]
#   raft-tests/benchmarks/run.sh calls [--calls WRITE,READ,...] [--threads 1,64,1000] [--warmup 20] [--seconds 2]
#   raft-tests/benchmarks/run.sh store [--entries 10000,1000000] [--warmup 30] [--seconds 10]
#   raft-tests/benchmarks/run.sh locks [--seconds 5] [--locks 100000] [--watches 10000]
#   raft-tests/benchmarks/run.sh lock-failover
#   raft-tests/benchmarks/run.sh jmh [arguments of JMH, for example: StepBenchmark -prof gc]
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

benchmark="${1:-cluster}"
shift || true
mvn -q -DskipTests -Dspotless.check.skip=true -pl raft-tests/benchmarks -am \
  package dependency:build-classpath -Dmdep.outputFile=target/classpath
classpath="$PWD/raft-tests/benchmarks/target/classes:$(cat raft-tests/benchmarks/target/classpath)"
mkdir -p raft-tests/benchmarks/target/data

heap=2g
case "$benchmark" in
  cluster) main=io.balsa.raft.benchmarks.ClusterBenchmark ;;
  catch-up)
    main=io.balsa.raft.benchmarks.CatchUpBenchmark
    heap=4g # the captured state, and benchmark replaces it
    ;;
  groups) main=io.balsa.raft.benchmarks.GroupsBenchmark ;;
  soak) main=io.balsa.raft.benchmarks.SoakBenchmark ;;
  reads) main=io.balsa.raft.benchmarks.ReadBenchmark ;;
  calls) main=io.balsa.raft.benchmarks.CallsBenchmark ;;
  store) main=io.balsa.raft.benchmarks.StoreBenchmark ;;
  locks) main=io.balsa.raft.benchmarks.LockBenchmark ;;
  lock-failover) main=io.balsa.raft.benchmarks.LockFailoverBenchmark ;;
  jmh) main=org.openjdk.jmh.Main ;;
  *)
    echo "unknown benchmark: $benchmark (cluster, soak, reads, calls, store, locks, lock-failover, catch-up, groups or jmh)" >&2
    exit 2
    ;;
esac
cd raft-tests/benchmarks/target/data
exec java -Xms"$heap" -Xmx"$heap" -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -cp "$classpath" "$main" "$@"

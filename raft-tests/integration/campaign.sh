#!/usr/bin/env bash
# Runs many seeds of the cluster simulation, on all cores. From anywhere:
#
#   raft-tests/integration/campaign.sh --seeds 50000                   a number of seeds
#   raft-tests/integration/campaign.sh --minutes 60                    a time limit
#   raft-tests/integration/campaign.sh --seeds 1000 --first 5001       continue an earlier run
#   raft-tests/integration/campaign.sh --seeds 1 --first 4711 --trace  replay one seed with all decisions
#   raft-tests/integration/campaign.sh --hashes | grep ^hash | sort    equal for builds that decide alike
#
# Exit code 1 if a seed failed. All options are listed in the class Campaign.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

mvn -q -Dspotless.check.skip=true -pl raft-tests/integration -am \
  test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath >&2
classpath="raft-tests/integration/target/test-classes:$(cat raft-tests/integration/target/classpath)"

# Assertions are on, as in the tests. The logs of the nodes are off to save time. The young generation
# is small because its collections release native buffers.
exec java -ea -Xmx2g -Xmn96m -XX:+UseParallelGC -Dorg.slf4j.simpleLogger.defaultLogLevel=off \
  -cp "$classpath" "io.balsa.raft.testkit.simulation.${MAIN:-Campaign}" "$@"

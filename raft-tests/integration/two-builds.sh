#!/usr/bin/env bash
# Upgrades a cluster from the released build to this one, node by node and under load, goes back, and
# upgrades it again. TwoBuilds.java lists the checks.
#
#   raft-tests/integration/two-builds.sh [COMMIT]    by default released.commit of pom.xml
#
# Exit code 0 if the test passes. Logs and data are in target/two-builds.
set -euo pipefail
cd -P "$(dirname "${BASH_SOURCE[0]}")/../.."
tests=raft-tests/integration
work=$PWD/target/two-builds

released=$(.ci/released "$@")
mvn -B -q -pl $tests -am test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath >&2
new=$(<$tests/target/classpath)
old=$(tr : '\n' <<<"$new" | grep /slf4j-simple-) # the library has no logger of its own
for module in "$released"/raft-{core,storage,transport-netty,coordination,jackson}; do
  old+=:$module.jar:$(<"$module.classpath")
done

# Both builds run the same class files, as an application of that release would after an upgrade.
rm -rf "$work"
mkdir -p "$work/application"
cp raft-examples/src/main/resources/simplelogger.properties "$work/application"
javac -cp "$old" -d "$work/application" $tests/src/test/java/io/balsa/raft/tests/builds/*.java

exec java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$tests/target/test-classes:$new" \
  io.balsa.raft.examples.demo.TwoBuilds "$work" "$released" "$work/application:$old" "$PWD" "$work/application:$new"

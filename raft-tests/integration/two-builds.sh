#!/usr/bin/env bash
# Upgrades a cluster from another build to this one, node by node and under load, and downgrades it
# again. The argument is a commit or tag, usually that of the last release:
#
#   raft-tests/integration/two-builds.sh v0.1.0
#
# Exit code 0 if nodes of both builds work together, 3 if one of them refuses the other and names the
# versions, 1 otherwise. Everything is in target/two-builds.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
commit="$(git rev-parse --verify --short "${1:?the argument is a commit or tag}^{commit}")"
work="$PWD/target/two-builds"
other="$work/$commit"

compile() { # DIRECTORY MODULE
  (cd "$1" && mvn -q -Dspotless.check.skip=true -pl "$2" -am \
    test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath) >&2
}

if [ ! -e "$other/raft-examples/target/classpath" ]; then
  rm -rf "$other"
  mkdir -p "$other"
  git archive "$commit" | tar -x -C "$other"
  compile "$other" raft-examples
fi
compile . raft-tests/integration
classes="raft-examples/target/classes"
data="$work/cluster-$$"
mkdir "$data"
exec java -cp "raft-tests/integration/target/test-classes:$(cat raft-tests/integration/target/classpath)" \
  io.balsa.raft.examples.demo.TwoBuilds "$data" "$1" \
  "$other/$classes:$(cat "$other/raft-examples/target/classpath")"

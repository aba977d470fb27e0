#!/usr/bin/env bash
# Compares Balsa, built from this checkout, with other Raft libraries. Prints its options with --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
rm -rf ./*/target/lib # may contain earlier versions of the libraries
mvn -q -Dmaven.test.skip=true package
exec java -Xmx256m -cp 'harness/target/harness.jar:harness/target/lib/*' \
  io.balsa.raft.comparison.Comparison "$@"

#!/usr/bin/env bash
# Compares Balsa, built from this checkout, with ZooKeeper and etcd. Needs Linux. Prints its options with --help.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
rm -rf target/lib # may contain earlier versions of the libraries
mvn -q -DskipTests -f ../peer-bench/pom.xml -Pservers -pl :servers -am package
exec java -Xmx256m -cp 'target/servers.jar:target/lib/*' io.balsa.raft.comparison.ServerComparison "$@"

#!/bin/sh
# Runs three processes of the job scheduler, until you press Ctrl-C:   ./cluster.sh
# Replaces them one after the other, in another terminal:              ./cluster.sh upgrade
set -e
cd "$(dirname "$0")"

start() { # a number from 1 to 3
  java -Xmx256m -jar target/jobs.jar --spring.profiles.active=cluster --balsa.id=n$1 --server.port=810$1 \
    >> target/n$1.log 2>&1 &
  echo $! > target/n$1.pid
}

await_ready() {
  until curl -sf "http://localhost:810$1/actuator/health/readiness" > target/ready; do sleep 0.5; done
  echo "n$1 is ready: http://localhost:810$1/jobs"
}

if [ "$1" = upgrade ]; then
  for i in 1 2 3; do
    echo "stopping n$i"
    kill "$(cat target/n$i.pid)"
    while kill -0 "$(cat target/n$i.pid)" 2> /dev/null; do sleep 0.1; done
    start $i
    await_ready $i
  done
else
  [ -f target/jobs.jar ] || mvn -q -f ../../pom.xml -DskipTests -pl raft-examples/spring -am package
  trap 'kill $(cat target/n?.pid); exit' INT TERM
  for i in 1 2 3; do start $i; done
  for i in 1 2 3; do await_ready $i; done
  echo "logs: tail -f $PWD/target/n?.log"
  while sleep 1; do :; done
fi

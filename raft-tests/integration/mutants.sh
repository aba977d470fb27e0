#!/usr/bin/env bash
# Puts the known bugs of mutants.txt into the library, one at a time, and checks that the simulation
# or a test finds each. Stores the seeds in mutants.txt. From anywhere:
#
#   raft-tests/integration/mutants.sh                     all of them
#   raft-tests/integration/mutants.sh NAME [NAME ...]     some
#   raft-tests/integration/mutants.sh --shard 2/4         the second of four equal shares
#   raft-tests/integration/mutants.sh --check             only checks that they fit the sources and compile
#
# Exit code 1 if a bug does not fit the sources or is not found.
MAIN=Mutants exec "$(dirname "${BASH_SOURCE[0]}")/campaign.sh" "$@"

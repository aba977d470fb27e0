name: weekly

on:
  schedule:
    - cron: '17 4 * * 0'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # A search takes at most five minutes, so a shard of up to 40 mutants fits GitHub's six hours.
  mutants:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - run: raft-tests/integration/mutants.sh --shard ${{ matrix.shard }}/${{ strategy.job-total }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: mutants-${{ matrix.shard }}
          path: raft-tests/integration/target/mutants/*.txt

  # Balsa brings the Jackson of Spring Boot, but a service may choose a later one.
  latest-jackson:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - run: >-
          ./mvnw -B -ntp -U -pl :raft-jackson -am test '-Djackson.version=[3.1,3.99)'
          '-Dtest=io.balsa.raft.jackson.*Test' -Dsurefire.failIfNoSpecifiedTests=false

  two-builds:
    runs-on: ubuntu-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # the released commit is built from the history
      - uses: ./.github/actions/setup-build
      - run: raft-tests/integration/two-builds.sh
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: two-builds
          path: target/two-builds/*/*/log.txt

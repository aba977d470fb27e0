name: nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  timing:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - run: mvn -B verify -Pfull -pl raft-tests/integration -am -Dgroups=timing -Dtest.excluded.groups= -Dtest.forks=1
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: '**/target/*-reports'

  simulation:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        workload: [registers, tables, locks, map]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      # Each run uses new seeds.
      - run: raft-tests/integration/campaign.sh --minutes 60 --workload ${{ matrix.workload }} --first ${{ github.run_number }}000000

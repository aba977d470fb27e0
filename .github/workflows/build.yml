name: build

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  verify:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # for the comparison with the latest release
      - uses: ./.github/actions/setup-build
      - run: sudo apt-get -qq update && sudo apt-get -qq install -y strace
      - run: sudo sysctl kernel.yama.ptrace_scope=0 # lets strace attach to a node
      - run: .ci/check-null-marked
      - run: mvn -B -ntp verify -Pfull
      - run: .ci/check-api
      - run: raft-tests/integration/mutants.sh --check
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports
          path: '**/target/*-reports'

  site:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: docs/.vitepress/dist

  # Rehearses a release with a throwaway key. Uploads nothing.
  bundle:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - run: gpg --batch --passphrase '' --quick-gen-key rehearsal@example.invalid ed25519 sign 1d
      - run: .ci/set-version 999.0.0
      - run: .ci/bundle -DskipTests

  # The commands of the README, with the Maven wrapper.
  systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup-build
      - run: ./mvnw -q -Pcounter-cluster -pl raft-examples -am
      - run: ./mvnw -B verify
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: test-reports-${{ matrix.os }}
          path: '**/target/*-reports'

  # Needs the setting Pages > Source: GitHub Actions.
  publish-site:
    if: github.event_name == 'push'
    needs: [verify, site]
    concurrency: pages
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5

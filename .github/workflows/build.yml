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
    strategy:
      fail-fast: false
      matrix:
        java: [17, 21, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: sudo apt-get -qq update && sudo apt-get -qq install -y strace
      - run: mvn -B -ntp verify -Pfull
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.java }}
          path: '**/target/*-reports'
      # The page "See consensus", which this build has tested.
      - if: matrix.java == 17
        run: install -D raft-examples/lecture/target/index.html site/index.html
      - if: matrix.java == 17
        uses: actions/upload-pages-artifact@v4
        with:
          path: site

  # The commands of the README, with the Maven wrapper.
  systems:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: ./mvnw -q -Pcounter-cluster -pl raft-examples -am
      - run: ./mvnw -B verify
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports-${{ matrix.os }}
          path: '**/target/*-reports'

  # Needs the setting Pages > Source: GitHub Actions.
  publish-page:
    if: github.event_name == 'push'
    needs: verify
    concurrency: pages
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4

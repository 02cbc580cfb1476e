name: Change

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

# A new commit replaces the run of its pull request. Every push to main is tested.
concurrency:
  group: change-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # .ci/run installs Debian 12's packages, and needs root for namespaces and mounts. --init reaps the nodes that tests kill.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --shm-size 2g
      env:
        LANG: C.UTF-8
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade test builds the last release from the history.
          persist-credentials: false
      - uses: ./.github/actions/prepare-debian
      - uses: mamba-org/setup-micromamba@v3 # For actionlint.
        with:
          init-shell: none
      - uses: actions/cache@v6
        with:
          path: /root/.m2/repository
          key: debian-maven-${{ hashFiles('**/pom.xml') }}
      - run: .ci/run
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha }}
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-linux
          path: "**/target/*-reports"
          retention-days: 14

  native:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init # The fault test and the containers need namespaces.
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/prepare-debian
      - uses: graalvm/setup-graalvm@v1
        with:
          distribution: graalvm-community
          version: 25 # Without it, the action finds only the tags jdk-25.*, and not the newer graal-25.*.
          java-version: 25
          set-java-home: false
      - run: .ci/checks/native

  macos:
    runs-on: macos-15
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: ./omnirelay quorum up
      - run: ./omnirelay quorum down
      - run: mvn -B -ntp verify
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-macos
          path: "**/target/*-reports"
          retention-days: 14

  windows:
    runs-on: windows-2025
    timeout-minutes: 45
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      # The testkit contains the server, whose own tests start nodes and do not run on Windows.
      - run: mvn -B -ntp -Dquick -Dmaven.test.skip=true -pl cli,client-sdk/testkit -am install
      - run: mvn -B -ntp -Dquick '-Dit.tier=!nightly' -pl client-sdk,client-sdk/testkit verify
      - run: cli\target\dist\bin\omnirelay.cmd --version
        shell: cmd
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: reports-windows
          path: "**/target/*-reports"
          retention-days: 14

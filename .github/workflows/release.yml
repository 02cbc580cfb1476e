name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

jobs:
  build:
    # A package has start-up caches only if it is built on its own architecture.
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    # mmdebstrap mounts file systems while it makes the base of the image.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init
      env:
        LANG: C.UTF-8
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
      - run: .ci/checks/packages tools
      - run: .ci/release/build
        env:
          RELEASE_HOME: ${{ github.server_url }}/${{ github.repository }}
          RELEASE_MAINTAINER: ${{ vars.RELEASE_MAINTAINER }}
          RELEASE_NATIVE: true
          RELEASE_TAG: ${{ github.ref_name }}
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: target/release
          if-no-files-found: error
          compression-level: 0
          retention-days: 7

  # Only this job may write, and it runs no build.
  draft:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: target/builds
      - run: .ci/release/draft "$GITHUB_REF_NAME" target/builds/amd64 target/builds/arm64
        env:
          GH_TOKEN: ${{ github.token }}

# Builds and tries the packages on each architecture, and combines them. It publishes nothing.
# See docs/internals/releasing.md.
name: Release

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    strategy:
      matrix:
        include:
          - { architecture: amd64, runner: ubuntu-24.04 }
          - { architecture: arm64, runner: ubuntu-24.04-arm }
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: sudo --preserve-env=CI testing/postgres/debian-packages bubblewrap dpkg-dev umoci unzip
      - run: build/release
      # As root, because Ubuntu restricts the user namespaces that bubblewrap needs.
      - run: sudo --preserve-env=JAVA_HOME env "PATH=$PATH" build/try-release
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.architecture }}
          path: target/release

  combine:
    needs: build
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          path: target
      - run: build/combine-releases target/release target/amd64 target/arm64
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release

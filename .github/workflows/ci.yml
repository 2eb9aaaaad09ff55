# Runs each step of `.ci/run` as a job. Add checks to that script, not here.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  # These two run the steps of `.ci/run all`.
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # The other jobs start from this job's build and Maven cache.
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    outputs:
      steps: ${{ steps.list.outputs.steps }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - run: .ci/run verify
      # With the sources and exact times, so that the build counts as up to date. Without the AOT cache,
      # which depends on the machine's files.
      - run: tar --create --zstd --format=posix --exclude=./.git --exclude='*.aot' --file "$RUNNER_TEMP/build.tar.zst" .
      - uses: actions/upload-artifact@v7
        with:
          name: build
          path: ${{ runner.temp }}/build.tar.zst
          compression-level: 0
          retention-days: 1
      - id: list
        run: echo "steps=$(.ci/run --list "$SIZE" | jq -Rnc '[inputs | split(" ")[0]] - ["verify"]')" >>"$GITHUB_OUTPUT"
        env:
          SIZE: ${{ contains(fromJSON('["schedule", "workflow_dispatch"]'), github.event_name) && 'all' || 'default' }}

  step:
    name: ${{ matrix.step }}
    needs: verify
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        step: ${{ fromJSON(needs.verify.outputs.steps) }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The upgrade tests build earlier releases.
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5
        with:
          maven-version: 3.10.3
      - uses: actions/download-artifact@v8
        with:
          name: build
          path: ${{ runner.temp }}
      - name: Unpack the build, and share the Maven cache with root
        run: |
          tar --extract --file "$RUNNER_TEMP/build.tar.zst"
          sudo mkdir -p /root/.m2
          sudo mount --bind "$HOME/.m2" /root/.m2
      - uses: actions/setup-go@v6
        with:
          go-version-file: testing/discovery/go/go.mod
          cache: false # The steps run as root, which has its own caches.
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: rustup toolchain install 1.100 --profile minimal --component rustfmt && rustup default 1.100
      - run: sudo ln -s /usr/bin/gcc-14 /usr/local/bin/cc # The default compiler has no C23.
      - uses: mamba-org/setup-micromamba@v3
      # Ubuntu 24.04 has PostgreSQL 16, whose results differ from those of the reference version, and
      # a bubblewrap without overlays. PostgreSQL runs as another user, so it is not in a home directory.
      - name: Install PostgreSQL 15 and bubblewrap 0.11
        if: contains(fromJSON('["postgres", "frameworks", "differential", "runbooks", "runbooks-slow"]'), matrix.step)
        run: |
          sudo env "PATH=$PATH" micromamba create --quiet --yes --prefix /opt/ci-tools \
            --channel conda-forge postgresql=15 bubblewrap=0.11
          sudo ln -s /opt/ci-tools/bin/{bwrap,pg_dump,pgbench,postgres,psql} /usr/local/bin
          echo POSTGRES_BIN=/opt/ci-tools/bin >>"$GITHUB_ENV"
      # As root, because steps install Debian packages and create network namespaces.
      - run: >-
          sudo --preserve-env=CI,JAVA_HOME,POSTGRES_BIN
          env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" .ci/run "$STEP"
        env:
          STEP: ${{ matrix.step }}

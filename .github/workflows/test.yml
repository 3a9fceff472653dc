# Runs the steps of .ci/run on pull requests, and on main beside the deployment of the site.
name: test

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

env:
  # As in .ci/run.
  CARGO_INCREMENTAL: 0
  CARGO_PROFILE_CI_CODEGEN_UNITS: 1
  # Ubuntu's AppArmor policy allows the sandbox of the packaged Chrome only.
  VSR_CHROMIUM: /usr/bin/google-chrome

jobs:
  test:
    name: ${{ matrix.job }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        # A test in xtask checks that no step is missing.
        include:
          - job: lints
            tests: format tidy lints types weblint docs
          - job: engine
            tests: engine fuzzers site quick-site golden journeys
          - job: programs
            tests: site cli programs script stories
          - job: page
            tests: site cli page
          - job: browsers
            tests: site cli newest-epoch other-browsers package
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier epochs are built from their own commits.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
          cache: npm
          cache-dependency-path: web/package-lock.json
      - uses: actions/cache@v6
        with:
          # Tools, earlier epochs and compiled dependencies. The workspace's own crates compile again.
          path: |
            ~/.cache/vsr-playground
            ~/.cargo/registry
            target
            web/build/picture-cache
            web/build/png-cache
          key: vsr-playground-test-${{ matrix.job }}-${{ hashFiles('Cargo.*', 'rust-toolchain.toml', 'engine/epochs.txt', 'xtask/src/epochs/*') }}
      # The runner has Firefox, and xtask installs packages only as root.
      - if: matrix.job == 'browsers'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends webkit2gtk-driver xvfb xauth
      - run: cargo xtask test ${{ matrix.tests }} --strict

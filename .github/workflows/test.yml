# Runs every test but the soak on pull requests, and on main before the site is published.
name: test

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier epochs are built from their own commits.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/cache@v5
        with:
          path: ~/.cache/vsr-playground
          # Separate from the cache of the other workflows, which holds release builds of the earlier epochs.
          key: vsr-playground-test-${{ hashFiles('Cargo.lock', 'engine/epochs.txt') }}
      - run: bash .ci/run
        env:
          # Ubuntu's AppArmor policy allows the sandbox of the packaged Chrome only.
          VSR_CHROMIUM: /usr/bin/google-chrome

# Runs the README's two commands on macOS and Windows. It runs only on request, until it has been seen to pass.
name: systems

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  readme:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # With --check, the server stops once it has served the page.
      - run: cargo xtask serve --check
      # VSR_CHROMIUM is not set, so this also tests finding a browser.
      - run: cargo xtask test

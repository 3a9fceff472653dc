# Runs the slow tests every night.
name: soak

on:
  schedule: [{ cron: "0 1 * * *" }]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier epochs are built from their own commits. A copy from a template lacks those, and skips their tests.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/cache@v6
        with:
          path: ~/.cache/vsr-playground
          key: vsr-playground-soak-${{ hashFiles('Cargo.lock', 'engine/epochs.txt', 'xtask/src/epochs/*') }}
          restore-keys: vsr-playground-soak-
      # The soak installs Hugo, zsh and its other tools from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # The runner has Firefox, and xtask installs packages only as root.
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends webkit2gtk-driver xvfb xauth
      - run: cargo xtask soak
        env:
          # As in .ci/run.
          CARGO_INCREMENTAL: 0
          CARGO_PROFILE_CI_CODEGEN_UNITS: 1
          # Ubuntu's AppArmor policy allows the sandbox of the packaged Chrome only.
          VSR_CHROMIUM: /usr/bin/google-chrome

# Looks for bugs every night, on that day's seeds. A failure's URL is in the log.
name: fuzz

on:
  schedule: [{ cron: "0 2 * * *" }]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - run: cargo run --locked --profile release-lto -p cli -- sweep --all --seconds 1800 --coverage

# Builds the site and puts it on GitHub Pages, where the repository's settings say "Source: GitHub Actions".
name: pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The deployment does not wait for these.
  test:
    uses: ./.github/workflows/test.yml

  publish:
    runs-on: ubuntu-24.04
    permissions:
      contents: read
      pages: write
      id-token: write
    # The job reads the live site and then replaces it, so only one may run at a time.
    concurrency:
      group: pages
      # A cancelled deployment can leave the site half updated.
      cancel-in-progress: false
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    env:
      # Ubuntu's AppArmor policy allows the sandbox of the packaged Chrome only.
      VSR_CHROMIUM: /usr/bin/google-chrome
    steps:
      - uses: actions/checkout@v7
        with:
          # Needed only to build an epoch that the live site serves without a list of files, or behind a login.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # This only saves time. The live site decides which epochs are published.
      - uses: actions/cache@v6
        with:
          path: ~/.cache/vsr-playground
          key: vsr-playground-site-${{ hashFiles('Cargo.lock', 'engine/epochs.txt', 'xtask/src/epochs/*') }}
          # The builds of earlier epochs stay valid when a dependency changes.
          restore-keys: vsr-playground-site-
      - id: pages
        uses: actions/configure-pages@v6
      - name: Build the site, and keep the live site's epochs
        run: cargo xtask dist --address "$ADDRESS" --epochs-from "$ADDRESS"
        env:
          ADDRESS: ${{ steps.pages.outputs.base_url }}
      - name: Check the golden hashes of the site's engine
        run: node web/tools/golden.mjs
      - name: Use the site in a browser
        run: node --test-reporter=spec web/e2e/site/published.test.mjs
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - id: publish
        uses: actions/deploy-pages@v5

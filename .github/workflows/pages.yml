# Builds the site and puts it on GitHub Pages, where the repository's settings say "Source: GitHub Actions".
name: pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

concurrency:
  group: pages
  # A cancelled deployment can leave the site half updated.
  cancel-in-progress: false

jobs:
  test:
    uses: ./.github/workflows/test.yml

  publish:
    needs: test
    runs-on: ubuntu-latest
    environment:
      name: github-pages
      url: ${{ steps.publish.outputs.page_url }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The pages of earlier epochs are built from their own commits.
          fetch-depth: 0
      - uses: actions/setup-node@v6
        with:
          node-version: 22
      - uses: actions/cache@v5
        with:
          path: ~/.cache/vsr-playground
          key: vsr-playground-site-${{ hashFiles('Cargo.lock', 'engine/epochs.txt', 'xtask/src/epochs/*') }}
          # The builds of earlier epochs stay valid when a dependency changes.
          restore-keys: vsr-playground-site-
      # Earlier epochs need Trunk, which conda-forge has prebuilt.
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      - id: pages
        uses: actions/configure-pages@v6
      - run: cargo xtask dist --address "$ADDRESS"
        env:
          ADDRESS: ${{ steps.pages.outputs.base_url }}
      - uses: actions/upload-pages-artifact@v5
        with:
          path: dist
      - id: publish
        uses: actions/deploy-pages@v5

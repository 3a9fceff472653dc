# Attaches the site, the npm tarball and the CLI to the release of a tag such as v0.1.12.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yml

  build:
    strategy:
      matrix:
        # A binary needs at least the glibc that it was built with, so Linux uses an older image.
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v7
        with:
          # Earlier epochs are built from their own commits.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - name: Check that the tag names this version
        shell: bash
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./web/package.json").version')"
      # The soak installs Hugo, zsh and its other tools from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        if: runner.os == 'Linux'
        with:
          init-shell: none
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends webkit2gtk-driver xvfb xauth
      - if: runner.os == 'Linux'
        # This runs the soak first.
        run: cargo xtask release
        env:
          VSR_CHROMIUM: /usr/bin/google-chrome
      - if: runner.os != 'Linux'
        run: cargo xtask release --cli-only
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.os }}
          path: target/downloads/

  publish:
    needs: [test, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          merge-multiple: true
      - run: sha256sum -- *.zip *.tgz > SHA256SUMS
      - name: Create the release unless it exists, and attach the files
        run: |
          gh release view "$GITHUB_REF_NAME" || gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes
          gh release upload "$GITHUB_REF_NAME" --clobber ./*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}

# The stages of .ci/nightly, as parallel jobs, and `npm test` on macOS and Windows.
name: Nightly

on:
  schedule:
    - cron: "43 1 * * *"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        stage: [long-openbao, long-vault, histories, load, aged, previous, interop, slow, soak, install, wine]
    steps:
      - uses: actions/checkout@v7
        # Earlier releases are built from the history.
        with: { persist-credentials: false, fetch-depth: 0 }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-go@v7
        with: { go-version: stable, cache: false }
      - uses: mamba-org/setup-micromamba@v3
      # The script runs as root, so that it can install the programs that the tests use.
      - run: sudo env "PATH=$PATH" .ci/nightly ${{ matrix.stage }}

  other-systems:
    name: npm test on ${{ matrix.os }}
    # These jobs must not block or delay a release. When Release calls this file, `github.workflow` is "Release".
    if: github.workflow == 'Nightly'
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npm test
      - run: npm run test:heavy
      - run: npm run test:contract

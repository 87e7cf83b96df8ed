# The stages of .ci/run, as parallel jobs.
name: Test

on:
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  stage:
    name: ${{ matrix.stage }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        stage: [unit, package, contract, cluster, site]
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
      - run: sudo env "PATH=$PATH" .ci/run ${{ matrix.stage }}

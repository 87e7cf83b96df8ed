# The contract and live suites on the versions that not every change is tested on.
name: More servers

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  live:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        server:
          - openbao-2.7.1
          - openbao-2.7.0
          - openbao-2.6.1
          - vault-1.21.3
          - vault-1.21.2
          - vault-1.21.0
          - vault-1.19.0
    env:
      VAULT_LIFECYCLE_SERVERS: ${{ matrix.server }}
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/setup-go@v7
        with: { go-version: stable, cache: false }
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo apt-get update && sudo apt-get install -y --no-install-recommends age postgresql tinyproxy-bin
      - run: npm ci
      - run: npm run test:live -- --project "*:$VAULT_LIFECYCLE_SERVERS"

name: Test

on:
  pull_request:
  workflow_call:
    inputs:
      long:
        description: Also run the tests that take many minutes
        type: boolean
        default: false

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: actions/setup-go@v6
        with: { go-version: stable, cache: false }
      - uses: mamba-org/setup-micromamba@v2
      # As root, the script installs the tools that tests compare with.
      - run: sudo env "PATH=$PATH" CI=true bash .ci/run
      - if: inputs.long
        run: sudo env "PATH=$PATH" CI=true npm run test:long
      - if: inputs.long
        run: sudo env "PATH=$PATH" CI=true npm run test:live -- --project live:openbao-2.6.2 --project live:vault-1.21.4

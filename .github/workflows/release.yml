# A pushed tag publishes. Started by hand, it does everything but publish.
name: Release

on:
  push:
    tags: ["v*"]
  workflow_dispatch:
    inputs:
      tag:
        description: The tag that the release would have
        required: true

permissions:
  contents: read

concurrency: release

jobs:
  pack:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - run: npm ci --ignore-scripts
      - run: npx tsx scripts/release/check.ts "$TAG" "$GITHUB_REPOSITORY"
        env:
          TAG: ${{ inputs.tag || github.ref_name }}
      - run: npm pack
      - uses: actions/upload-artifact@v4
        with: { name: package, path: "*.tgz", if-no-files-found: error }

  test:
    needs: pack
    uses: ./.github/workflows/test.yml
    with: { long: true }

  install:
    needs: pack
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 20 }
      - uses: actions/download-artifact@v5
        with: { name: package }
      - run: npm ci --ignore-scripts
      - run: npm run test:install -- --tarball ./*.tgz

  more-servers:
    needs: pack
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        server: [vault-2.0.1]
    env:
      VAULT_LIFECYCLE_SERVERS: ${{ matrix.server }}
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - uses: mamba-org/setup-micromamba@v2
      - run: npm ci
      - run: npm run test:live -- --project "contract:$VAULT_LIFECYCLE_SERVERS"

  # Publishes the tarball that was tested. npm trusts this workflow, so there is no token; no dependency runs here.
  publish:
    needs: [test, install, more-servers]
    runs-on: ubuntu-24.04
    environment: npm
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@v5
        with: { node-version: 24 }
      - uses: actions/download-artifact@v5
        with: { name: package }
      - run: npm publish ./*.tgz --provenance --dry-run=${{ github.event_name != 'push' }}

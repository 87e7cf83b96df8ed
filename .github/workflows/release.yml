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
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci --ignore-scripts
      - run: npx tsx scripts/release/check.ts "$TAG" "$GITHUB_REPOSITORY"
        env:
          TAG: ${{ inputs.tag || github.ref_name }}
      - run: npm pack
      - uses: actions/upload-artifact@v7
        with: { name: package, path: "*.tgz", if-no-files-found: error }

  test:
    needs: pack
    uses: ./.github/workflows/test.yml

  nightly:
    needs: pack
    uses: ./.github/workflows/nightly.yml

  install:
    needs: pack
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: actions/download-artifact@v8
        with: { name: package }
      - run: npm ci --ignore-scripts
      - run: npm run test:install -- --tarball ./*.tgz
      - run: npm run test:examples -- --tarball ./*.tgz

  more-servers:
    needs: pack
    uses: ./.github/workflows/servers.yml

  # Publishes the tarball that was tested. npm trusts this workflow, so there is no token; no dependency runs here.
  # A prerelease goes under the dist-tag `next`, which the release check requires in its `publishConfig`.
  publish:
    needs: [test, nightly, install, more-servers]
    runs-on: ubuntu-24.04
    environment: npm
    permissions:
      id-token: write
    # Any action in this job can publish, so each is pinned to a commit. A tag can be moved.
    steps:
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce # v7.2.0
        with: { node-version: 26, package-manager-cache: false }
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with: { name: package }
      # npm applies that dist-tag by itself, but its log would name `latest`.
      - run: |
          tag=$(tar -xzOf ./*.tgz package/package.json | jq -r '.publishConfig.tag // "latest"')
          npm publish ./*.tgz --tag "$tag" --provenance --dry-run=${{ github.event_name != 'push' }}

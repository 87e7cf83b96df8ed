name: Main

on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency: main

jobs:
  test:
    uses: ./.github/workflows/test.yml

  pack:
    needs: test
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci --ignore-scripts && npm pack
      - uses: actions/upload-artifact@v7
        with: { name: package, path: "*.tgz", if-no-files-found: error }

  # The branch that installs from a git URL. No dependency runs in the job that may write.
  dist:
    needs: pack
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: actions/download-artifact@v8
        with: { name: package }
      - run: |
          git config user.name 'github-actions[bot]'
          git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
          bash scripts/release/dist-branch.sh ./*.tgz "Build of $GITHUB_SHA"
          git push origin dist

  site:
    needs: test
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci && npm ci --prefix site && CHROMIUM="$(command -v google-chrome)" npm test --prefix site
      - uses: actions/upload-pages-artifact@v5
        with: { path: site/dist }

  pages:
    needs: site
    runs-on: ubuntu-24.04
    environment: github-pages
    permissions:
      pages: write
      id-token: write
    steps:
      - uses: actions/deploy-pages@v5

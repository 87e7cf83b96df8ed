# Save as .github/workflows/deploy.yml
on:
  push:
    branches: [main]
permissions:
  contents: read
  id-token: write
jobs:
  deploy:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - run: npm ci
      - run: npx tsx with-secrets.ts ./deploy.sh
        env:
          VAULT_ADDR: https://vault.example:8200

# Save as .gitlab-ci.yml
deploy:
  image: node:26
  rules:
    - if: $CI_COMMIT_BRANCH == "main"
  id_tokens:
    VAULT_ID_TOKEN:
      aud: vault
  variables:
    VAULT_ADDR: https://vault.example:8200
  script:
    - npm ci
    - npx tsx with-secrets.ts ./deploy.sh

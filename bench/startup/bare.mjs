import { get } from 'node:http';

const { VAULT_ADDR, VAULT_TOKEN } = process.env;
get(`${VAULT_ADDR}/v1/secret/data/app`, { headers: { 'X-Vault-Token': VAULT_TOKEN } }, response => {
  let body = '';
  response.on('data', chunk => {
    body += chunk;
  });
  response.on('end', () => console.log(JSON.parse(body).data.data.password));
});

// An `import` of this module would also load its WebSocket client, which takes longer than the request.
const { get } = process.getBuiltinModule('node:http');
const { VAULT_ADDR, VAULT_TOKEN } = process.env;
get(`${VAULT_ADDR}/v1/secret/data/app`, { headers: { 'X-Vault-Token': VAULT_TOKEN } }, response => {
  let body = '';
  response.on('data', chunk => {
    body += chunk;
  });
  response.on('end', () => console.log(JSON.parse(body).data.data.password));
});

import { Pool } from 'undici';

export function open(address, token) {
  const pool = new Pool(address, { connections: 256 });
  const request = {
    path: '/v1/secret/data/app',
    method: 'GET',
    headers: { 'X-Vault-Token': token, 'X-Vault-Request': 'true' },
  };
  return async () => (await (await pool.request(request)).body.json()).data;
}

import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../support/fakes.ts';
import { request } from './request.ts';

describe('leases', () => {
  it('have legacy paths such as sys/renew on a fake Vault, but not on a fake OpenBao', async () => {
    const vault = createFakeVault({ flavor: 'vault-1.21' });
    const bao = createFakeVault({ flavor: 'openbao-2.7' });
    for (const path of ['sys/renew', 'sys/revoke/x', 'sys/revoke-prefix/x', 'sys/revoke-force/x']) {
      expect((await request(bao.fetch, bao.keys.root, 'POST', path, {})).status).toBe(404);
    }
    expect((await request(vault.fetch, vault.keys.root, 'POST', 'sys/renew', {})).errors).toEqual([
      'lease_id must be specified',
    ]);
    const count = await request(vault.fetch, vault.keys.root, 'POST', 'auth/token/create', { ttl: '1h' });
    const token = (count.body['auth'] as { client_token: string }).client_token;
    await request(vault.fetch, vault.keys.root, 'POST', 'sys/revoke-prefix/auth/token/create', {});
    expect((await request(vault.fetch, token, 'GET', 'auth/token/lookup-self')).status).toBe(403);
  });

  it('are never irrevocable on the fake: sys/leases?type=irrevocable lists none, and rejects an invalid limit', async () => {
    const { fetch, keys } = createFakeVault();
    const list = (limit: string) =>
      request(fetch, keys.root, 'GET', `sys/leases?type=irrevocable&limit=${limit}`);
    expect((await list('none')).data).toEqual({ lease_count: 0, leases: [] });
    expect((await list('0')).status).toBe(500);
    expect((await list('x')).errors[0]).toContain("invalid 'limit' provided");
  });
});

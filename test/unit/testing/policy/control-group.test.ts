import { describe, expect, it } from 'vitest';
import type { FakeVault } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { request } from '../sys/request.ts';

const policy = `path "secret/*" {
  capabilities = ["read", "list"]
  control_group = {
    ttl = "4h"
    factor "ops" {
      controlled_capabilities = ["read"]
      identity { group_names = ["ops"] approvals = 1 }
    }
  }
}`;

async function holder(vault: FakeVault): Promise<string> {
  const { root } = vault.keys;
  await request(vault.fetch, root, 'POST', 'secret/data/a', { data: { a: 1 } });
  await request(vault.fetch, root, 'POST', 'sys/policies/acl/p', { policy });
  const created = await request(vault.fetch, root, 'POST', 'auth/token/create', { policies: ['p'] });
  return (created.body['auth'] as { client_token: string }).client_token;
}

describe('a policy with a control group', () => {
  it('makes a fake openbao-2.7 throw UNSUPPORTED_BY_FAKE for an operation that needs an approval', async () => {
    const vault = createFakeVault({ flavor: 'openbao-2.7' });
    const token = await holder(vault);
    await expect(request(vault.fetch, token, 'GET', 'secret/data/a')).rejects.toMatchObject({
      code: 'UNSUPPORTED_BY_FAKE',
    });
    // Operations that the group does not control are allowed.
    expect((await request(vault.fetch, token, 'LIST', 'secret/metadata')).status).toBe(200);
    const response = await request(vault.fetch, token, 'POST', 'sys/capabilities-self', {
      path: 'secret/data/a',
    });
    expect(response.data['capabilities']).toEqual(['list', 'read']);
  });

  it('allows a read without approval on vault-1.21, where control groups need Enterprise', async () => {
    const vault = createFakeVault({ flavor: 'vault-1.21' });
    const token = await holder(vault);
    expect((await request(vault.fetch, token, 'GET', 'secret/data/a')).data['data']).toEqual({ a: 1 });
  });

  it('is invalid on openbao-2.6', async () => {
    const vault = createFakeVault({ flavor: 'openbao-2.6' });
    const created = await request(vault.fetch, vault.keys.root, 'POST', 'sys/policies/acl/p', { policy });
    expect(created.errors).toEqual([
      'failed to parse policy: 1 error occurred:\n\t* path "secret/*": invalid key "control_group" on line 3\n\n',
    ]);
  });
});

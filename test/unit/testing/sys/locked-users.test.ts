import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { request } from './request.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('user lockout on %s', flavor => {
  const setUp = async () => {
    const vault = createFakeVault({ flavor });
    const send = (method: string, path: string, body?: unknown) =>
      request(vault.fetch, vault.keys.root, method, path, body);
    await send('POST', 'sys/auth/userpass', { type: 'userpass' });
    await send('POST', 'auth/userpass/users/ann', { password: 'right' });
    const accessor = (await send('GET', 'sys/auth/userpass')).data['accessor'] as string;
    const login = async (password: string): Promise<number> =>
      (await request(vault.fetch, '', 'POST', 'auth/userpass/login/ann', { password })).status;
    for (let attempt = 0; attempt < 5; attempt++) await login('wrong');
    return { vault, send, accessor, login };
  };

  it('locks a user after five failed logins, and an unlock takes effect at once', async () => {
    const { send, accessor, login } = await setUp();
    expect(await login('right')).toBe(403);
    expect((await send('GET', 'sys/locked-users')).data).toEqual({
      by_namespace: [
        {
          namespace_id: 'root',
          namespace_path: '',
          counts: 1,
          mount_accessors: [{ mount_accessor: accessor, counts: 1, alias_identifiers: ['ann'] }],
        },
      ],
      total: 1,
    });
    expect((await send('POST', `sys/locked-users/${accessor}/unlock/ann`, {})).status).toBe(204);
    expect(await login('right')).toBe(200);
    expect((await send('GET', 'sys/locked-users')).data['total']).toBe(0);
  });

  it('expires after fifteen minutes', async () => {
    const { vault, send, login } = await setUp();
    vault.clock.advance('14m');
    expect((await send('GET', 'sys/locked-users')).data['total']).toBe(1);
    expect(await login('right')).toBe(403);
    vault.clock.advance('1m');
    expect((await send('GET', 'sys/locked-users')).data['total']).toBe(0);
    expect(await login('right')).toBe(200);
  });
});

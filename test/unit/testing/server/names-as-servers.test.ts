import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('names on a fake %s', flavor => {
  it('of roles, users and keys get 404 for spaces, special characters, or a "-" at either end', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root' });
    await send(vault, 'POST sys/auth/approle', { type: 'approle' });
    await send(vault, 'POST sys/auth/userpass', { type: 'userpass' });
    await send(vault, 'POST sys/mounts/transit', { type: 'transit' });
    const status = async (path: string, name: string): Promise<number> => {
      return (await send(vault, `POST ${path}/${encodeURIComponent(name)}`, { password: 'p' })).status;
    };
    for (const path of ['auth/approle/role', 'auth/token/roles', 'auth/userpass/users', 'transit/keys']) {
      for (const name of ['a b', 'a-', '-a', 'a.', 'a@b', 'ä', 'a:b', 'a*'])
        expect(await status(path, name), `${path}/${name}`).toBe(404);
      for (const name of ['a.b', 'a-b', '_a', 'A', '1', '__proto__'])
        expect(await status(path, name), `${path}/${name}`).toBeLessThan(300);
    }
  });

  it('of audited headers may contain a slash, but those of UI headers may not contain a space', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root' });
    const status = async (path: string): Promise<number> => {
      return (await send(vault, `POST sys/config/${path}`, { values: ['x'] })).status;
    };
    expect(await status('auditing/request-headers/a%2Fb')).toBe(204);
    expect((await send(vault, 'GET sys/config/auditing/request-headers/constructor')).status).toBe(400);
    expect([await status('ui/headers/X-A'), await status('ui/headers/a%20b')]).toEqual([200, 404]);
  });

  it('may be __proto__ in secret data and in custom_metadata', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root' });
    const text = '{"__proto__":{"a":1},"in":{"__proto__":3}}';
    const post = async (path: string, body: string): Promise<void> => {
      const headers = { 'X-Vault-Token': 'root' };
      expect((await vault.fetch(`/v1/${path}`, { method: 'POST', headers, body })).ok).toBe(true);
    };
    const shown = async (path: string): Promise<string> => (await send(vault, `GET ${path}`)).text;
    await post('cubbyhole/a', text);
    expect(await shown('cubbyhole/a')).toContain(text);
    await post('secret/data/a', `{"data":${text}}`);
    expect(await shown('secret/data/a')).toContain(text);
    expect(await shown('secret/subkeys/a')).toContain('{"__proto__":{"a":null},"in":{"__proto__":null}}');
    await post('secret/metadata/a', '{"custom_metadata":{"__proto__":"x"}}');
    expect(await shown('secret/metadata/a')).toContain('"custom_metadata":{"__proto__":"x"}');
  });
});

describe.each(flavors)('a KV v1 mount of a fake %s that is upgraded to v2', flavor => {
  it('keeps each existing secret as version 1', async () => {
    const vault = createFakeVault({ flavor, rootToken: 'root' });
    await send(vault, 'POST sys/mounts/old', { type: 'kv' });
    await send(vault, 'POST old/a', { n: 1 });
    await send(vault, 'POST old/data/b', { n: 2 });
    await send(vault, 'POST sys/mounts/old/tune', { options: { version: '2' } });
    const read = async (path: string): Promise<unknown> => {
      return (await send(vault, `GET old/data/${path}`)).body.data;
    };
    expect(await read('a')).toMatchObject({ data: { n: 1 }, metadata: { version: 1 } });
    expect(await read('data/b')).toMatchObject({ data: { n: 2 }, metadata: { version: 1 } });
    expect((await send(vault, 'LIST old/metadata')).body.data).toEqual({ keys: ['a', 'data/'] });
    const next = await send(vault, 'POST old/data/a', { data: { n: 3 }, options: { cas: 1 } });
    expect(next.body.data).toMatchObject({ version: 2 });
  });
});

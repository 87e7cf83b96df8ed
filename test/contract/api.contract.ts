// @module-tag heavy

import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { api } from '../../src/api/index.ts';
import { database } from '../../src/engines/index.ts';
import { Secret, type ServerInfo, type VaultClient } from '../../src/index.ts';
import { surveyCluster } from '../../src/lifecycle/index.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { responseError } from './errors.ts';
import { sharedNode, unique } from './shared.ts';
import { target } from './target.ts';

allowWarnings(/the server ignored the parameter "limit"/);

let root: VaultClient;
let mount: string;
beforeAll(async () => {
  ({ root } = await sharedNode());
  mount = unique('any');
  await root.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
  // A new KV engine of version 2 takes a moment.
  await root.kv(mount).write('first', { a: 1 });
});

describe('a raw API call with a path such as secret/app', () => {
  it('writes, reads, patches, lists and deletes like the CLI', async () => {
    const written = await root.write<{ version: number }>(`${mount}/data/app/db`, {
      data: { user: 'ada' },
    });
    expect(written.data.version).toBe(1);
    await root.patch(`/v1/${mount}/data/app/db`, { data: { password: 'x' } });
    const { data } = await root.read<{ data: object }>(`/v1/${mount}/data/app/db`);
    expect(data.data).toEqual({ user: 'ada', password: 'x' });
    const old = await root.read<{ data: object }>(`${mount}/data/app/db`, { version: 1 });
    expect(old.data.data).toEqual({ user: 'ada' });
    expect((await root.list(`${mount}/metadata/`)).data.keys).toEqual(['app/', 'first']);
    expect((await root.delete(`${mount}/metadata/app/db`)).data).toBeNull();
    await responseError('NOT_FOUND', root.read(`${mount}/metadata/app/db`));
  });

  it('lists no keys for a missing folder, and throws UNSUPPORTED_BY_SERVER for a missing engine', async () => {
    expect((await root.list(`${mount}/metadata/no/such/folder`)).data).toEqual({ keys: [] });
    await responseError('UNSUPPORTED_BY_SERVER', root.list('no-such-engine/x'));
  });

  it('returns the whole body as `data` for sys/seal-status, and returns a new token as `auth`', async () => {
    const { data } = await root.read<{ sealed: boolean }>('sys/seal-status');
    expect(data.sealed).toBe(false);
    const { auth } = await root.write('auth/token/create', { ttl: '1h', policies: ['default'] });
    expect(auth?.policies).toEqual(['default']);
  });

  it('accepts the /v1 prefix of curl examples in send()', async () => {
    const { body } = await root.send({ route: 'GET /v1/sys/seal-status' });
    expect(body).toMatchObject({ sealed: false });
  });
});

describe('the typed operations of api()', () => {
  it('work at any mount, with path parameters and body fields in one object', async () => {
    const place = `${unique('team')}/transit`;
    await api(root, 'sys').write('mounts/{+path}', { path: place, type: 'transit' });
    const transit = api(root, 'transit', { mount: place });
    expect((await transit.list('keys')).data.keys).toEqual([]);
    await transit.write('keys/{name}', { name: 'orders' });
    const plaintext = btoa('hello');
    const { ciphertext } = (await transit.write('encrypt/{name}', { name: 'orders', plaintext })).data;
    const { data } = await transit.write('decrypt/{name}', { name: 'orders', ciphertext });
    expect(data.plaintext).toBe(plaintext);
    const { data: key } = await transit.read('keys/{name}', { name: 'orders' });
    expect(key).toMatchObject({ name: 'orders', latest_version: 1 });
    expect((await transit.list('keys')).data.keys).toEqual(['orders']);
    await api(root, 'sys').delete('mounts/{+path}', { path: place });
  });

  it('accept a Secret as a credential, but never send it in a URL', async () => {
    const path = unique('approle');
    await api(root, 'sys').write('auth/{+path}', { path, type: 'approle' });
    const approle = api(root, 'auth/approle', path);
    const [role_name, secret_id] = ['app', new Secret('chosen-by-the-test')];
    await approle.write('role/{role_name}', { role_name, role_id: new Secret('app') });
    await approle.write('role/{role_name}/custom-secret-id', { role_name, secret_id });
    const { auth } = await approle.write('login', { role_id: 'app', secret_id: secret_id.reveal() });
    const token = new Secret(auth.client_token);
    await expect(api(root, 'auth/token').read('lookup', { token })).rejects.toThrow(
      'would be sent in the URL',
    );
    const { data } = await api(root, 'auth/token').write('lookup', { token });
    expect(data.accessor).toBe(auth.accessor);
  });

  it.runIf(target().line.startsWith('openbao'))('scan an empty folder without an error', async () => {
    const { data } = await api(root, 'kv2', mount).scan('metadata/{+path}', { path: 'no/such/folder' });
    expect(data.keys).toEqual([]);
  });

  it.runIf(target().line.startsWith('vault'))(
    'do not mistake a scan that Vault serves as a read for an empty one',
    async () => {
      const scan = api(root, 'kv2', mount).scan('metadata/{+path}', { path: 'first' });
      await expect(scan).rejects.toMatchObject({ code: 'PROTOCOL' });
    },
  );

  it('read an older version of a KV v2 secret with the version parameter', async () => {
    const kv = api(root, 'kv2', { mount });
    const path = unique('folder/secret');
    for (const value of ['x', 'y']) await kv.write('data/{+path}', { path, data: { value } });
    const { data } = await kv.read('data/{+path}', { path, version: 1 });
    expect(data).toMatchObject({ data: { value: 'x' }, metadata: { version: 1 } });
  });
});

describe('vault.server()', () => {
  let info: ServerInfo;
  beforeAll(async () => {
    info = await root.server();
  });

  it('reports the product and version', () => {
    expect(info).toMatchObject({ product: target().line.split('-')[0], version: target().version });
  });

  it('reports correctly whether namespaces are supported', async () => {
    const namespaces = api(root, 'sys').list('namespaces');
    if (info.can.namespaces) expect(Array.isArray((await namespaces).data.keys)).toBe(true);
    else await responseError('NOT_FOUND', namespaces);
  });

  it('reports correctly whether pagination and SCAN are supported', async () => {
    const folder = unique('tree');
    for (const path of ['a', 'b/c']) await root.kv(mount).write(`${folder}/${path}`, { path });
    const kv = api(root, 'kv2', { mount });
    const path = `metadata/${folder}`;
    const first = await root.list(`${mount}/${path}`, { limit: 1 });
    expect(first.data.keys).toEqual(info.can.pages ? ['a'] : ['a', 'b/']);
    const tree = kv.scan('metadata/{+path}', { path: folder });
    if (info.can.scan) expect((await tree).data.keys).toEqual(['a', 'b/c']);
    else await responseError('NOT_FOUND', tree);
  });

  it('reports correctly whether policies are versioned', async () => {
    const name = unique('policy');
    const policies = api(root, 'sys');
    await policies.write('policies/acl/{+name}', { name, policy: 'path "a" {}' });
    const { data } = await policies.read('policies/acl/{+name}', { name });
    expect('version' in data).toBe(info.can.policyVersions);
  });
});

it('a KV v2 write throws INVALID_INPUT instead of overwriting if cas is at a nesting level that the server ignores', async () => {
  await root.kv(mount).write('guarded', { n: 1 });
  const fields = { data: { n: 2 }, cas: 0 };
  const invalidInput = { code: 'INVALID_INPUT' };
  await expect(root.write(`${mount}/data/guarded`, fields)).rejects.toMatchObject(invalidInput);
  await expect(
    api(root, 'kv2', { mount }).write('data/{+path}', { path: 'guarded', ...fields }),
  ).rejects.toMatchObject(invalidInput);
  await expect(
    root.kv(mount).write('guarded', { n: 2 }, { options: { cas: 0 } } as object),
  ).rejects.toMatchObject(invalidInput);
  await root.write(`${mount}/data/guarded`, { data: { n: 2 }, options: { cas: 1 } });
});

it('api() accepts a mount path in place of its options object, and rejects wrapTtl as an unsupported option', async () => {
  expect((await api(root, 'kv2', mount).read('config')).data).toHaveProperty('max_versions');
  const options = { mount, wrapTtl: '1m' };
  expect(() => api(root, 'kv2', options)).toThrow('wrapTtl: is not an option');
});

it.each(['wrapTTL', 'wrap_ttl'])(
  'read rejects %s as a misspelling of wrapTtl, so that no response arrives unwrapped',
  async name => {
    await expect(root.read(`${mount}/config`, {}, { [name]: '1m' } as object)).rejects.toThrow(
      'did you mean "wrapTtl"',
    );
    await expect(root.read(`${mount}/config`, { [name]: '1m' })).rejects.toThrow(`query.${name}`);
  },
);

it('a write to the cubbyhole stores keys named wrapTtl and planOnly as ordinary data', async () => {
  const [path, data] = [`cubbyhole/${unique('fields')}`, { planOnly: true, wrapTtl: '1m' }];
  await root.write(path, data);
  expect((await root.read(path)).data).toEqual(data);
  await root.delete(path);
});

describe('with pagination_limit in the policy', () => {
  const names = [...'abcdefg'];
  const openbao = target().line.startsWith('openbao');
  let vault: VaultClient;
  beforeAll(async () => {
    for (const name of names) await root.kv(mount).write(`many/${name}`, { name });
    const policy = unique('pages');
    const rule = openbao ? '["read", "list", "scan"]\npagination_limit = 3' : '["read", "list"]';
    await root.sys.policies.write(policy, `path "*" {\ncapabilities = ${rule}\n}`);
    vault = root.withToken((await root.auth.token.create({ policies: [policy] })).client_token);
  });

  it('list, api() and request return all keys', async () => {
    const kv = api(vault, 'kv2', { mount });
    expect(await vault.list(`${mount}/metadata/many`)).toMatchObject({
      data: { keys: names },
      warnings: null,
    });
    expect((await kv.list('metadata/{+path}', { path: 'many' })).data.keys).toEqual(names);
    const params = { kv2: mount, path: 'many' };
    expect((await vault.request('LIST /{+kv2}/metadata/{+path}', { params })).data.keys).toEqual(names);
    expect((await vault.list(`${mount}/metadata/none`)).data.keys).toEqual([]);
    expect((await vault.list('sys/policies/acl')).data.keys).toContain('default');
  });

  it('read with list: true, and list with a limit of 0 or -1, return all keys', async () => {
    const path = `${mount}/metadata/many`;
    expect((await vault.read(path, { list: true })).data).toEqual({ keys: names });
    for (const limit of [0, -1]) expect((await vault.list(path, { limit })).data.keys).toEqual(names);
  });

  it.runIf(openbao)('scan returns all keys, and list honours the limit and after options', async () => {
    expect((await api(vault, 'kv2', { mount }).scan('metadata/{+path}', { path: 'many' })).data.keys).toEqual(
      names,
    );
    expect((await vault.list(`${mount}/metadata/many`, { limit: 2 })).data.keys).toEqual(['a', 'b']);
    expect((await vault.list(`${mount}/metadata/many`, { after: 'a' })).data.keys).toEqual(names.slice(1));
  });

  it('listing an endpoint that has no pagination does not make a later KV list return fewer keys', async () => {
    const engine = unique('database');
    await root.sys.mounts.enable(engine, { type: 'database' });
    expect(await database(vault, engine).listConnections()).toEqual([]);
    expect(await vault.kv(mount).list('many')).toEqual(names);
  });

  it('a list of certificates is complete', async () => {
    const engine = unique('pki');
    await root.sys.mounts.enable(engine, { type: 'pki' });
    await root.write(`${engine}/root/generate/internal`, { common_name: 'CA', key_type: 'ec', ttl: '48h' });
    await root.write(`${engine}/roles/web`, { allow_any_name: true, key_type: 'ec', ttl: '1h' });
    // Enough for some serial numbers to begin with the same byte.
    for (let count = 0; count < 50; count++)
      await root.write(`${engine}/issue/web`, { common_name: 'a.example' });
    expect(new Set((await vault.list(`${engine}/certs`)).data.keys).size).toBe(51);
  });

  it('surveyCluster finds every AppRole role', async () => {
    const method = unique('apps');
    await root.sys.auth.enable(method, { type: 'approle' });
    for (const name of names) await root.write(`auth/${method}/role/${name}`, { token_ttl: 60 });
    const { settings } = await surveyCluster(vault, { timeoutMs: 60_000 });
    expect(settings.value?.appRoles.filter(({ path }) => path.startsWith(`auth/${method}/`))).toHaveLength(
      names.length,
    );
  });
});

it('token creation takes "role" as an option, and throws INVALID_INPUT for "role" in the body or "policies" in the options', async () => {
  const { token } = root.auth;
  const role = unique('narrow');
  await token.roles.write(role, { allowed_policies: ['narrow'] });
  onTestFinished(() => token.roles.delete(role));
  expect((await token.createWrapped({}, { ttl: '1m', role })).creation_path).toBe(
    `auth/token/create/${role}`,
  );
  await expect(token.create({ role } as never)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  await expect(token.create({}, { policies: ['narrow'] } as never)).rejects.toMatchObject({
    code: 'INVALID_INPUT',
  });
  await expect(token.createWrapped({}, {} as never)).rejects.toMatchObject({ code: 'INVALID_INPUT' });
});

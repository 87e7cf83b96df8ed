/** Runs the "Equivalent calls" and "Differences" of docs/from-*.md with both clients against one real server. */
import { createRequire } from 'node:module';
import { beforeAll, describe, expect, it } from 'vitest';
import { pki } from '../../../src/engines/index.ts';
import { openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { userpass } from '../../../src/session/methods/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { failure } from '../../support/failure.ts';
import { installPeers, peers } from '../../support/other-clients.ts';

const require = createRequire(peers);
beforeAll(installPeers);

function connect(address: string, token?: string) {
  const hashiModule = require('hashi-vault-js');
  const Hashi = hashiModule.default ?? hashiModule;
  const NodeVaultClient = require('node-vault-client');
  const { Client: Litehex } = require('@litehex/node-vault');
  const auth = { type: 'token', config: { token } };
  return {
    token,
    vault: new VaultClient({ address, token }),
    nodeVault: require('node-vault')({ endpoint: address, token }),
    hashi: new Hashi({ baseUrl: `${address}/v1`, rootPath: 'secret', proxy: false, timeout: 60_000 }),
    litehex: new Litehex({ endpoint: address, token }),
    nodeVaultClient: token && new NodeVaultClient({ api: { url: address }, auth, logger: false }),
  };
}

/** Replaces the values that differ between two equal requests with their types. */
function stable(body: unknown): unknown {
  const varying = /^(?:request_id|client_token|accessor|uuid|server_time_utc|\w+_time|\w+_ms)$/;
  return JSON.parse(
    JSON.stringify(body, (key, value) => (value && varying.test(key) ? typeof value : value)),
  );
}

function expectSame(ours: unknown, theirs: unknown): void {
  expect.soft(stable(ours)).toEqual(stable(theirs));
}

/** The response schemas of @litehex/node-vault drop fields, and reject some responses of current servers. */
const unvalidated = { strictSchema: false };

describe.each(['openbao-2.7.2', 'vault-2.0.1'] as const)('the migration guides, on %s', flavor => {
  let clients: ReturnType<typeof connect>;
  beforeAll(async () => {
    const server = await startCluster({ flavor, storage: 'inmem' });
    clients = connect(server.first.address, (await initAndUnseal(server)).rootToken);
    const { vault } = clients;
    for (const [mount, type] of Object.entries({ secret: 'kv-v2', kv: 'kv', pki: 'pki' }))
      await vault.sys.mounts.enable(mount, { type });
    for (const key of ['old', 'new']) await vault.kv('secret').write('users/a@b', { key });
    await vault.write('kv/app', { key: 'value' });
    return () => server.stop();
  });

  it('read and list return the same data in every client', async () => {
    const { vault, token, nodeVault, hashi, litehex, nodeVaultClient } = clients;
    for (const path of ['kv/app', 'secret/data/users/a@b', 'sys/mounts']) {
      const ours = await vault.read(path);
      expectSame(ours, await nodeVault.read(path));
      expectSame(ours, (await litehex.read({ path }, unvalidated)).data);
      expectSame(ours.data, (await nodeVaultClient.read(path)).getData());
    }
    expectSame(await vault.kv('secret').get('users/a@b'), await hashi.readKVSecret(token, 'users/a@b'));
    expectSame(
      await vault.kv1('kv').read('app'),
      (await litehex.kv.read({ mountPath: 'kv', path: 'app' })).data.data,
    );
    const listed = await vault.list('secret/metadata/users');
    expectSame(listed, await nodeVault.list('secret/metadata/users'));
    expectSame(listed.data, (await nodeVaultClient.list('secret/metadata/users')).getData());
    const keys = await vault.kv('secret').list('users');
    expectSame({ keys }, await hashi.listKVSecrets(token, 'users'));
    expectSame({ keys }, (await litehex.kv2.list({ mountPath: 'secret', path: 'users' })).data.data);
  });

  it('write, patch and delete have the same effect, but an empty response becomes an object', async () => {
    const { vault, nodeVault, litehex, nodeVaultClient } = clients;
    const data = { data: { a: 1 } };
    const written = await vault.write('secret/data/0', data);
    expectSame(written, await nodeVault.write('secret/data/1', data));
    expectSame(written, await nodeVaultClient.write('secret/data/2', data));
    expectSame(written, (await litehex.write({ path: 'secret/data/3', data }, unvalidated)).data);
    const patch = { data: { b: 2 } };
    expectSame(await vault.patch('secret/data/0', patch), await nodeVault.update('secret/data/1', patch));
    const kv = vault.kv('secret');
    expectSame(await kv.read('0'), await kv.read('1'));
    expect(await vault.delete('secret/data/0')).toMatchObject({ data: null });
    expect(await nodeVault.delete('secret/data/1')).toBe('');
    expectSame(await kv.read('0'), await kv.read('1'));
    await kv.delete('2');
    await litehex.kv2.deleteLatest({ mountPath: 'secret', path: '3' });
    expectSame(await kv.read('2'), await kv.read('3'));
  });

  it('paths are literal here, and parts of a URL in the other clients', async () => {
    const { vault, token, nodeVault, hashi, litehex, nodeVaultClient } = clients;
    for (const [name, key] of Object.entries({ 'users/a%40b': 'new', 'users/a@b?version=1': 'old' })) {
      const path = `secret/data/${name}`;
      expect((await nodeVault.read(path)).data.data).toEqual({ key });
      expect((await nodeVaultClient.read(path)).getValue('data')).toEqual({ key });
      expect((await hashi.readKVSecret(token, name)).data).toEqual({ key });
      await expect(vault.read(path)).rejects.toThrow('404 paths are literal');
      await expect(vault.delete(`secret/metadata/${name}`)).rejects.toThrow('is taken literally');
    }
    expect((await litehex.read({ path: 'secret/data/users/a%40b' })).data.data.data).toEqual({ key: 'new' });
    expectSame(
      await vault.read('secret/data/users/a@b', { version: 1 }),
      await nodeVault.read('secret/data/users/a@b?version=1'),
    );
    expectSame(await vault.list('kv'), await nodeVault.read('kv?list=true'));
    await litehex.write({ path: 'kv/escaped/a&b', data: { a: 1 } });
    expect(await vault.kv1('kv').list('escaped')).toEqual(['a&amp;b']);
  });

  it('a trailing slash is ignored, unlike in node-vault, and a double slash is rejected', async () => {
    const { vault, nodeVault } = clients;
    expectSame(await vault.read('kv/app/'), await nodeVault.read('kv/app'));
    await expect(nodeVault.read('kv/app/')).rejects.toThrow('404');
    await expect(vault.read('kv//app')).rejects.toMatchObject({ code: 'INVALID_INPUT' });
  });

  it('listing an empty folder succeeds, and fails in the other clients', async () => {
    const { vault, token, nodeVault, hashi, litehex, nodeVaultClient } = clients;
    expect((await vault.list('kv/none')).data.keys).toEqual([]);
    expect(await vault.kv('secret').list('none')).toEqual([]);
    await expect(nodeVault.list('kv/none')).rejects.toThrow('404');
    await expect(nodeVaultClient.list('kv/none')).rejects.toThrow('404');
    await expect(hashi.listKVSecrets(token, 'none')).rejects.toThrow('404');
    expect((await litehex.kv2.list({ mountPath: 'secret', path: 'none' })).error.message).toBe('Not Found');
  });

  it('a large integer is a bigint, and a number in the other clients', async () => {
    const { vault, token, nodeVault, hashi, litehex, nodeVaultClient } = clients;
    const [path, id] = ['secret/data/large', 2n ** 53n];
    await vault.write(path, { data: { id } });
    expect((await vault.read(path)).data).toMatchObject({ data: { id } });
    for (const { data } of [
      (await nodeVault.read(path)).data,
      (await nodeVaultClient.read(path)).getData(),
      (await litehex.read({ path })).data.data,
      await hashi.readKVSecret(token, 'large'),
    ])
      expect(data.id).toBe(2 ** 53);
  });

  it('health and sealStatus return the same fields, which a raw read moves into data', async () => {
    const { vault, nodeVault, hashi, litehex } = clients;
    const health = await vault.sys.health();
    for (const theirs of [
      await nodeVault.health(),
      await hashi.healthCheck(),
      (await litehex.health(undefined, unvalidated)).data,
    ])
      expect(Object.keys(health)).toEqual([...Object.keys(theirs), 'state', 'status']);
    for (const theirs of [
      await nodeVault.status(),
      await hashi.sealStatus(),
      (await litehex.sealStatus(undefined, unvalidated)).data,
    ])
      expectSame(await vault.sys.sealStatus(), theirs);
    for (const path of ['sys/health', 'sys/leader', 'sys/seal-status']) {
      const ours = await vault.read<object>(path);
      expect(ours).not.toHaveProperty('sealed');
      expect(Object.keys(ours.data)).toEqual(Object.keys(await nodeVault.read(path)));
    }
  });

  it('init and unseal take the same fields, but the clients differ on the health of a sealed node', async () => {
    const request = { secret_shares: 1, secret_threshold: 1 };
    const fields: string[][] = [];
    for (const name of ['ours', 'nodeVault', 'litehex'] as const) {
      await using server = await startCluster({ flavor, storage: 'inmem' });
      const { vault, nodeVault, hashi, litehex } = connect(server.first.address);
      const call = async (method: 'init' | 'unseal', body: object) =>
        name === 'litehex'
          ? (await litehex[method](body, unvalidated)).data
          : await { ours: vault.sys, nodeVault }[name][method](body);
      const result = await call('init', request);
      expect(await vault.sys.health()).toMatchObject({ sealed: true, state: 'sealed' });
      expect(await nodeVault.read('sys/health')).toMatchObject({ sealed: true });
      await expect(vault.read('sys/health', {}, { repeat: 'unsent' })).rejects.toMatchObject({ status: 503 });
      await expect(hashi.healthCheck()).rejects.toThrow('503');
      const status = await call('unseal', { key: result.keys[0] });
      expect(status.sealed).toBe(false);
      fields.push(Object.keys({ ...result, ...status }));
    }
    expect(fields.slice(1)).toEqual([fields[0], fields[0]]);
  });

  it('mounts, policies, wrapped responses and errors are the same', async () => {
    const { vault, token, nodeVault, hashi, litehex } = clients;
    await nodeVault.mount({ mount_point: 'a', type: 'kv' });
    await litehex.mount({ mountPath: 'b', type: 'kv' });
    const mounts = await vault.sys.mounts.list();
    for (const path of ['a/', 'b/']) expectSame(mounts['kv/'], mounts[path]);

    const rules = 'path "kv/*" { capabilities = ["read"] }';
    await nodeVault.addPolicy({ name: 'theirs', rules });
    await vault.sys.policies.write('ours', rules);
    for (const name of ['ours', 'theirs']) expect((await nodeVault.getPolicy({ name })).rules).toBe(rules);

    const wrap = async () => (await vault.read('kv/app', {}, { wrapTtl: '1m' })).wrap_info?.token as string;
    expectSame(
      await vault.sys.wrapping.unwrap(await wrap()),
      await nodeVault.unwrap({ token: await wrap() }),
    );

    const { response } = await nodeVault.write('secret/data/a', {}).catch((error: unknown) => error);
    expect(await failure(vault.write('secret/data/a'))).toMatchObject({
      status: response.statusCode,
      errors: response.body.errors,
    });
    await expect(hashi.readKVSecret(token, 'none')).rejects.toMatchObject({ isVaultError: true });
  });

  it("send replaces node-vault's request, whose argument vault.request rejects", async () => {
    const { vault, nodeVault } = clients;
    const request = { method: 'POST', path: '/sys/tools/hash', json: { input: 'YQ==' } };
    const { body } = await vault.send({ route: 'POST /sys/tools/hash', body: request.json });
    expectSame(body, await nodeVault.request({ ...request }));
    await expect(Reflect.apply(vault.request, vault, [request])).rejects.toMatchObject({
      code: 'INVALID_INPUT',
    });
  });

  it('token.create returns the auth block, and takes the role as an option', async () => {
    const { vault, token, nodeVault, hashi } = clients;
    const request = { policies: ['default'], ttl: '1h' };
    expectSame(await vault.auth.token.create(request), (await nodeVault.tokenCreate(request)).auth);
    await vault.write('auth/token/roles/app', { allowed_policies: ['app'] });
    const ours = await vault.auth.token.create({}, { role: 'app' });
    const theirs = await hashi.createToken(token, { role_name: 'app' });
    expectSame(ours, theirs);
    await vault.auth.token.revoke(ours.client_token);
    await hashi.revokeToken(token, theirs.client_token);
    for (const { client_token } of [ours, theirs])
      await expect(vault.withToken(client_token).auth.token.lookupSelf()).rejects.toThrow('403');
  });

  it('a session logs in like hashi-vault-js, and closing it revokes the token unless that was given', async () => {
    const { vault, hashi } = clients;
    const login = { username: 'ada', password: 'for-the-test' };
    await vault.sys.auth.enable('userpass', { type: 'userpass' });
    await vault.write('auth/userpass/users/ada', { password: login.password, token_policies: ['app'] });
    const theirs = await hashi.loginWithUserpass(login.username, login.password, 'auth/userpass');
    for (const [method, isRevoked] of [
      [userpass(login), true],
      [tokenMethod(theirs.client_token), false],
    ] as const) {
      const session = await openSession(vault, method);
      const { accessor, policies, entity_id } = await session.vault.auth.token.lookupSelf();
      expect([policies, entity_id]).toEqual([theirs.policies, theirs.entity_id]);
      await session.close();
      expect((await vault.list('auth/token/accessors')).data.keys.includes(accessor)).toBe(!isRevoked);
    }
  });

  it('the methods for KV versions have the effect of those of hashi-vault-js', async () => {
    const { vault, token, hashi } = clients;
    const kv = vault.kv('secret');
    for (const [method, args, ours] of [
      ['createKVSecret', [{ a: 1 }], () => kv.write('ours', { a: 1 }, { cas: 0 })],
      ['updateKVSecret', [{ a: 2 }, 1], () => kv.write('ours', { a: 2 }, { cas: 1 })],
      ['deleteLatestVerKVSecret', [], () => kv.delete('ours')],
      ['deleteVersionsKVSecret', [[1]], () => kv.delete('ours', { versions: [1] })],
      ['undeleteVersionsKVSecret', [[2]], () => kv.undelete('ours', [2])],
      ['destroyVersionsKVSecret', [[1]], () => kv.destroy('ours', [1])],
    ] as const) {
      await ours();
      await hashi[method](token, 'theirs', ...args);
      expectSame(await kv.readMetadata('ours'), await kv.readMetadata('theirs'));
    }
  });

  it("pki.issue returns the fields of genPkiCertificate, but takes the server's field names", async () => {
    const { vault, token, hashi } = clients;
    await vault.write('pki/root/generate/internal', { common_name: 'ca', key_type: 'ec', ttl: '2h' });
    await vault.write('pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
    const theirs = await hashi.genPkiCertificate(token, { role: 'web', commonName: 'app' }, 'pki');
    const ours = await pki(vault).issue('web', { common_name: 'app' });
    for (const [name, value] of Object.entries(theirs))
      expect.soft(typeof Reflect.get(ours, name), name).toBe(typeof value);
  });
});

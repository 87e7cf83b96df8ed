// @module-tag heavy

import { describe, expect, it, vi } from 'vitest';
import {
  createFakeCluster,
  createFakeVault,
  type FakeFlavor,
  type FakeVault,
} from '../../../../src/testing/index.ts';
import vectors from '../pgp/vectors.json' with { type: 'json' };
import { type Reply, request } from './request.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];
const good = vectors.keys['ed25519 with cv25519'].key;
const signsOnly = vectors.keys['ed25519 that only signs'].key;
const fingerprint = 'd8ec95a27807f8d48a3aaaec1c2916292184574c';
const one = { secret_shares: 1, secret_threshold: 1 };

describe.each(flavors)('a PGP key that can sign but not encrypt, on %s', flavor => {
  const isVault = flavor === 'vault-1.21';
  const rekey = isVault ? 'sys/rekey' : 'sys/rotate/root';
  const generate = isVault ? 'sys/generate-root' : 'sys/generate-root-token';
  const status = (response: Reply): Record<string, unknown> => (isVault ? response.body : response.data);

  it('fails an init on raft, and then every later init, even after a restart, until the data is wiped', async () => {
    const cluster = createFakeCluster({ flavor, nodes: 1 });
    const [node] = cluster.nodes as [(typeof cluster.nodes)[number]];
    const init = (body: object): Promise<Reply> =>
      request(node.fetch, '', 'PUT', 'sys/init', { ...one, ...body });
    expect((await init({ pgp_keys: [signsOnly] })).errors[0]).toMatch(/^error setting up encryption for PGP/);
    const status = await request(node.fetch, '', 'GET', 'sys/seal-status');
    expect(status.body).toMatchObject({ initialized: false, sealed: true });
    const again =
      'could not bootstrap clustered storage: error bootstrapping cluster: cluster already has state';
    expect((await init({})).errors).toEqual([again]);
    cluster.restart(node.id);
    expect((await init({ pgp_keys: [good] })).errors).toEqual([again]);
    cluster.wipe(node.id);
    expect((await init({ pgp_keys: [good] })).status).toBe(200);
  });

  it('fails an init on inmem storage, but leaves the server initialized if given as root_token_pgp_key', async () => {
    const vault = createFakeVault({ flavor, storage: 'inmem', state: 'uninitialized' });
    const init = (body: object): Promise<Reply> =>
      request(vault.fetch, '', 'PUT', 'sys/init', { ...one, ...body });
    expect((await init({ pgp_keys: [signsOnly] })).status).toBe(400);
    const lost = await init({ pgp_keys: [good], root_token_pgp_key: signsOnly });
    expect(lost.errors[0]).toContain('because it has no valid encryption keys');
    expect((await init({})).errors).toEqual(['Vault is already initialized']);
  });

  it('fails a rekey at its last share; the attempt restarts, and no backup is stored', async () => {
    const vault = createFakeVault({ flavor, shares: 3, threshold: 2 });
    const send = (method: string, path: string, body?: object): Promise<Reply> =>
      request(vault.fetch, vault.keys.root, method, `${rekey}/${path}`, body);
    const { nonce } = status(await send('POST', 'init', { ...one, pgp_keys: [signsOnly], backup: true }));
    const [first, second] = vault.keys.unseal;
    await send('POST', 'update', { key: first, nonce });
    const last = await send('POST', 'update', { key: second, nonce });
    expect(last.status).toBe(isVault ? 500 : 400);
    expect(last.errors[0]).toMatch(
      /^failed to encrypt shares: error setting up encryption for PGP message: /,
    );
    expect(status(await send('GET', 'init'))).toMatchObject({ started: true, progress: 0, nonce });
    const backup = await request(vault.fetch, vault.keys.root, 'GET', 'sys/rekey/backup');
    expect(backup.errors).toEqual(['no backed-up keys found']);
  });

  it('makes generate-root reset the connection, after creating a token that is never returned', async () => {
    const vault = createFakeVault({ flavor, shares: 1, threshold: 1 });
    const send = (method: string, path: string, body?: object): Promise<Reply> =>
      request(vault.fetch, vault.keys.root, method, `${generate}/${path}`, body);
    const accessors = async (): Promise<number> =>
      ((await request(vault.fetch, vault.keys.root, 'LIST', 'auth/token/accessors')).data['keys'] as string[])
        .length;
    const before = await accessors();
    const { nonce } = status(await send('POST', 'attempt', { pgp_key: signsOnly }));
    const error = await send('POST', 'update', { key: vault.keys.unseal[0], nonce }).catch(
      (thrown: unknown) => thrown,
    );
    expect((error as { cause?: { code?: string } }).cause?.code).toBe('ECONNRESET');
    expect(status(await send('GET', 'attempt'))).toMatchObject({ started: true, progress: 0, nonce });
    expect(await accessors()).toBe(before + 1);
  });
});

describe.each(flavors)('the backup of PGP-encrypted shares from a rekey, on %s', flavor => {
  const isVault = flavor === 'vault-1.21';
  const rekey = isVault ? 'sys/rekey' : 'sys/rotate/root';
  const backup = `${rekey}/backup`;

  async function kept(): Promise<FakeVault> {
    const vault = createFakeVault({ flavor, shares: 1, threshold: 1 });
    const options = {
      secret_shares: 2,
      secret_threshold: 2,
      pgp_keys: [good, good],
      backup: true,
      require_verification: true,
    };
    const begun = await request(vault.fetch, vault.keys.root, 'POST', `${rekey}/init`, options);
    const { nonce } = isVault ? begun.body : begun.data;
    await request(vault.fetch, vault.keys.root, 'POST', `${rekey}/update`, {
      key: vault.keys.unseal[0],
      nonce,
    });
    await request(vault.fetch, vault.keys.root, 'DELETE', `${rekey}/init`, { nonce });
    return vault;
  }

  it('is stored even if the rekey is cancelled before the new shares are verified', async () => {
    const vault = await kept();
    const { data } = await request(vault.fetch, vault.keys.root, 'GET', backup);
    expect(data).toMatchObject({
      nonce: expect.any(String),
      keys: { [fingerprint]: [expect.any(String), expect.any(String)] },
    });
    expect((await request(vault.fetch, '', 'PUT', 'sys/seal')).status).toBe(403);
    expect((await request(vault.fetch, vault.keys.root, 'PUT', 'sys/seal')).status).toBe(204);
    expect(
      (await request(vault.fetch, '', 'PUT', 'sys/unseal', { key: vault.keys.unseal[0] })).body,
    ).toMatchObject({ sealed: false });
  });

  it('exists until it is deleted, and needs a token', async () => {
    const vault = await kept();
    expect((await request(vault.fetch, '', 'GET', backup)).status).toBe(403);
    expect((await request(vault.fetch, vault.keys.root, 'DELETE', backup)).status).toBe(204);
    expect((await request(vault.fetch, vault.keys.root, 'GET', backup)).errors).toEqual([
      'no backed-up keys found',
    ]);
    expect((await request(vault.fetch, vault.keys.root, 'DELETE', backup)).status).toBe(204);
  });

  it('is removed when the fake is reset to an earlier checkpoint', async () => {
    const vault = createFakeVault({ flavor, shares: 1, threshold: 1 });
    const before = vault.mark();
    const { nonce } = await request(vault.fetch, vault.keys.root, 'POST', `${rekey}/init`, {
      ...one,
      pgp_keys: [good],
      backup: true,
    }).then(({ body, data }) => (isVault ? body : data));
    await request(vault.fetch, vault.keys.root, 'POST', `${rekey}/update`, {
      key: vault.keys.unseal[0],
      nonce,
    });
    expect((await request(vault.fetch, vault.keys.root, 'GET', backup)).status).toBe(200);
    vault.reset(before);
    expect((await request(vault.fetch, vault.keys.root, 'GET', backup)).status).toBe(400);
  });
});

describe('the lazily loaded PGP module', () => {
  const rest = `"secret_shares":1,"secret_threshold":1`;
  it.each([
    ['field name in lower case', '/v1/sys/rekey/init', `{${rest},"pgp_keys":["${good}"]}`],
    ['field name in upper case', '/v1/sys/rekey/init', `{${rest},"PGP_KEYS":["${good}"]}`],
    ['field name with a JSON escape', '/v1/sys/rekey/init', `{${rest},"\\u0070gp_keys":["${good}"]}`],
    ['percent-encoded path', '/v1/sys/re%6bey/init', `{${rest},"pgp_keys":["${good}"]}`],
  ])(
    'is loaded by the first request with pgp_keys (%s), while other requests wait',
    async (_how, path, body) => {
      vi.resetModules();
      const fresh = await import('../../../../src/testing/index.ts');
      const vault = fresh.createFakeVault({ flavor: 'vault-1.21', shares: 1, threshold: 1 });
      const responses = await Promise.all(
        [body, `{${rest}}`].map(text => vault.fetch(path, { method: 'POST', body: text })),
      );
      expect(responses.map(({ status }) => status)).toEqual([200, 400]);
      expect(await responses[0]?.json()).toMatchObject({ pgp_fingerprints: [fingerprint] });
      expect(await responses[1]?.json()).toEqual({ errors: ['rekey already in progress'] });
    },
  );

  it('is loaded before the request runs, so that the request is audited once and costs one token use', async () => {
    vi.resetModules();
    const fresh = await import('../../../../src/testing/index.ts');
    const audit = [{ type: 'file', path: 'file', options: { file_path: 'audit.log' } }];
    const vault = fresh.createFakeVault({ flavor: 'openbao-2.7', shares: 1, threshold: 1, audit });
    const limited = { policies: ['root'], num_uses: 2 };
    const created = await request(vault.fetch, vault.keys.root, 'POST', 'auth/token/create', limited);
    const { client_token: token } = created.body['auth'] as { client_token: string };
    const init = { ...one, pgp_keys: [good] };
    expect((await request(vault.fetch, token, 'POST', 'sys/rotate/root/init', init)).status).toBe(200);
    const lines = vault.audit.lines().filter(line => line.includes('"path":"sys/rotate/root/init"'));
    expect(lines).toHaveLength(2);
    expect((await request(vault.fetch, token, 'GET', 'auth/token/lookup-self')).status).toBe(200);
    expect((await request(vault.fetch, token, 'GET', 'auth/token/lookup-self')).status).toBe(403);
  });
});

import { describe, expect, it } from 'vitest';
import type { FakeFlavor, FakeVault } from '../../../../src/testing/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { wrongShare } from '../../../support/wrong-share.ts';
import { type Reply, request } from './request.ts';

const openbao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];
const flavors: readonly FakeFlavor[] = [...openbao, 'vault-1.21'];

/** The rekey operations of a flavor, on whichever endpoints it has. */
function ceremony(vault: FakeVault, flavor: FakeFlavor) {
  const isVault = flavor === 'vault-1.21';
  const base = isVault ? 'sys/rekey' : 'sys/rotate/root';
  const token = isVault ? '' : vault.keys.root;
  const send = async (method: string, path: string, body?: unknown): Promise<Reply> => {
    const response = await request(vault.fetch, token, method, `${base}/${path}`, body);
    return isVault ? { ...response, data: response.body } : response;
  };
  return {
    send,
    async start(options: object): Promise<string> {
      return (await send('POST', 'init', options)).data['nonce'] as string;
    },
    /** Submits shares, and returns the new shares and, if verification is required, its nonce. */
    async submit(nonce: string, keys: readonly string[]) {
      let response: Reply | undefined;
      for (const key of keys) response = await send('POST', 'update', { key, nonce });
      if (response?.status !== 200) throw new Error(`the last share was rejected: ${response?.errors}`);
      return {
        keys: response.data['keys'] as readonly string[],
        nonce: response.data['verification_nonce'] as string | undefined,
      };
    },
    cancel: (nonce: string) => send('DELETE', 'init', isVault ? { nonce } : undefined),
  };
}

function fakeOf(flavor: FakeFlavor, options: object = {}): FakeVault {
  return createFakeVault({ flavor, shares: 3, threshold: 2, ...options });
}

async function unseal(vault: FakeVault, keys: readonly string[]): Promise<boolean> {
  let last: Reply | undefined;
  for (const key of keys) last = await request(vault.fetch, '', 'POST', 'sys/unseal', { key });
  return last?.status === 200 && last.body['sealed'] === false;
}

describe.each(flavors)('a rekey on a fake %s', flavor => {
  it('takes effect when the last required old share is submitted, and then only the new shares unseal', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    await request(vault.fetch, vault.keys.root, 'POST', 'secret/data/kept', { data: { a: 1 } });
    const nonce = await rekey.start({ secret_shares: 5, secret_threshold: 3 });
    const { keys } = await rekey.submit(nonce, vault.keys.unseal.slice(1));
    expect(keys).toHaveLength(5);
    expect((await request(vault.fetch, '', 'GET', 'sys/seal-status')).body).toMatchObject({ t: 3, n: 5 });
    vault.restart();
    expect(await unseal(vault, vault.keys.unseal)).toBe(false);
    expect(await unseal(vault, [keys[4], keys[0], keys[2]] as string[])).toBe(true);
    const kept = await request(vault.fetch, vault.keys.root, 'GET', 'secret/data/kept');
    expect(kept.data).toMatchObject({ data: { a: 1 } });
  });

  it('keeps the old shares valid until the new ones are verified', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    const options = { secret_shares: 2, secret_threshold: 2, require_verification: true };
    const { keys, nonce } = await rekey.submit(await rekey.start(options), vault.keys.unseal.slice(0, 2));
    vault.restart();
    expect(await unseal(vault, vault.keys.unseal.slice(0, 2))).toBe(true);
    expect((await rekey.send('POST', 'verify', { key: keys[0], nonce })).status).toBe(400);

    const again = await rekey.submit(await rekey.start(options), vault.keys.unseal.slice(0, 2));
    const first = await rekey.send('POST', 'verify', { key: again.keys[1], nonce: again.nonce });
    expect(first.data).toMatchObject({ progress: 1, started: true });
    const last = await rekey.send('POST', 'verify', { key: again.keys[0], nonce: again.nonce });
    expect(last.data).toEqual({ nonce: again.nonce, complete: true });
    vault.restart();
    expect(await unseal(vault, vault.keys.unseal.slice(0, 2))).toBe(false);
    expect(await unseal(vault, again.keys)).toBe(true);
  });

  it('keeps its nonce after wrong old shares, and gets a new verification nonce after wrong new ones', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    const nonce = await rekey.start({ secret_shares: 1, secret_threshold: 1, require_verification: true });
    const [key = ''] = vault.keys.unseal;
    await rekey.send('POST', 'update', { key, nonce });
    const wrong = await rekey.send('POST', 'update', { key: wrongShare(key), nonce });
    expect(wrong.status).toBe(flavor === 'vault-1.21' ? 500 : 400);
    expect(wrong.errors[0]).toContain('message authentication failed');
    expect((await rekey.send('GET', 'init')).data).toMatchObject({ started: true, progress: 0, nonce });

    const given = await rekey.submit(nonce, vault.keys.unseal.slice(0, 2));
    const rejected = await rekey.send('POST', 'verify', { key: 'aa'.repeat(32), nonce: given.nonce });
    expect(rejected.errors[0]).toMatch(/verification failed; incorrect key shares supplied/);
    const { nonce: next } = (await rekey.send('GET', 'verify')).data;
    expect(next).not.toBe(given.nonce);
    expect((await rekey.send('POST', 'verify', { key: given.keys[0], nonce: next })).data).toMatchObject({
      complete: true,
    });
  });

  it('can be completed again with other shares after a reset to a checkpoint taken halfway', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    const nonce = await rekey.start({ secret_shares: 1, secret_threshold: 1 });
    await rekey.send('POST', 'update', { key: vault.keys.unseal[0], nonce });
    const half = vault.mark();
    const first = await rekey.submit(nonce, [vault.keys.unseal[1] as string]);
    vault.restart();
    expect(await unseal(vault, first.keys)).toBe(true);
    vault.reset(half);
    expect((await rekey.send('GET', 'init')).data).toMatchObject({ started: true, progress: 1, nonce });
    const second = await rekey.submit(nonce, [vault.keys.unseal[2] as string]);
    vault.restart();
    expect(await unseal(vault, first.keys)).toBe(false);
    expect(await unseal(vault, second.keys)).toBe(true);
  });

  it('rejects invalid PGP keys as the server does', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    const one = { secret_shares: 1, secret_threshold: 1 };
    expect((await rekey.send('POST', 'init', { ...one, pgp_keys: ['!!'] })).errors[0]).toContain(
      'error decoding given PGP key: illegal base64 data at input byte 0',
    );
    expect((await rekey.send('POST', 'init', { ...one, pgp_keys: ['mQENBA=='] })).errors[0]).toContain(
      'error parsing given PGP key: unexpected EOF',
    );
    expect((await rekey.send('GET', 'init')).data).toMatchObject({ started: false });
  });

  it('is cancelled when the server is sealed', async () => {
    const vault = fakeOf(flavor);
    const rekey = ceremony(vault, flavor);
    await rekey.start({ secret_shares: 1, secret_threshold: 1 });
    await request(vault.fetch, vault.keys.root, 'PUT', 'sys/seal');
    expect(await unseal(vault, vault.keys.unseal.slice(0, 2))).toBe(true);
    expect((await rekey.send('GET', 'init')).data).toMatchObject({ started: false });
  });

  it('is undone by restoring an earlier snapshot: the node stays unsealed, and the old shares are valid', async () => {
    const vault = fakeOf(flavor, { storage: 'raft' });
    const rekey = ceremony(vault, flavor);
    const snapshot = async (): Promise<ArrayBuffer> => {
      const headers = { 'X-Vault-Token': vault.keys.root };
      return (await vault.fetch('/v1/sys/storage/raft/snapshot', { headers })).arrayBuffer();
    };
    const before = await snapshot();
    const nonce = await rekey.start({ secret_shares: 1, secret_threshold: 1 });
    const { keys } = await rekey.submit(nonce, vault.keys.unseal.slice(0, 2));
    const restore = (file: ArrayBuffer, how: string): Promise<Response> =>
      vault.fetch(`/v1/sys/storage/raft/snapshot${how}`, {
        method: 'POST',
        headers: { 'X-Vault-Token': vault.keys.root },
        body: file,
      });
    expect((await restore(before, '')).status).toBe(400);
    expect((await restore(before, '-force')).status).toBe(204);
    vault.clock.advance('10s');
    const status = await request(vault.fetch, '', 'GET', 'sys/seal-status');
    expect(status.body).toMatchObject({ sealed: false, t: 2, n: 3 });
    vault.restart();
    expect(await unseal(vault, [...keys, ...keys])).toBe(false);
    await request(vault.fetch, '', 'POST', 'sys/unseal', { reset: true });
    expect(await unseal(vault, vault.keys.unseal.slice(0, 2))).toBe(true);
  });
});

describe('a fake Vault', () => {
  it('requires the nonce to cancel a rekey that is less than ten minutes old', async () => {
    const vault = fakeOf('vault-1.21');
    const rekey = ceremony(vault, 'vault-1.21');
    await rekey.start({ secret_shares: 1, secret_threshold: 1 });
    expect((await rekey.cancel('another')).errors).toEqual(['invalid request']);
    vault.clock.advance('10m');
    expect((await rekey.cancel('another')).status).toBe(204);
  });

  it('forwards a rekey to the active node, and discards it when the leader changes', async () => {
    const cluster = createFakeCluster({ flavor: 'vault-1.21' });
    cluster.initAndUnseal({ shares: 3, threshold: 2 });
    const active = cluster.nodes.find(node => node.active) as (typeof cluster.nodes)[number];
    const standby = cluster.nodes.find(node => !node.active) as (typeof cluster.nodes)[number];
    const started = await request(standby.fetch, '', 'POST', 'sys/rekey/init', {
      secret_shares: 1,
      secret_threshold: 1,
    });
    expect((await request(active.fetch, '', 'GET', 'sys/rekey/init')).body).toMatchObject({
      started: true,
      nonce: started.body['nonce'],
    });
    cluster.stepDown();
    cluster.clock.advance('15s');
    expect((await request(cluster.lb(), '', 'GET', 'sys/rekey/init')).body).toMatchObject({ started: false });
    cluster.elect(active.id);
    expect((await request(active.fetch, '', 'GET', 'sys/rekey/init')).body).toMatchObject({ started: false });
  });
});

describe.each(openbao)('a fake %s', flavor => {
  it('disables the unauthenticated rekey and generate-root endpoints', async () => {
    const vault = fakeOf(flavor);
    for (const path of ['sys/rekey/init', 'sys/generate-root/attempt']) {
      const response = await request(vault.fetch, '', 'GET', path);
      expect([response.status, response.errors]).toEqual([405, ['unsupported operation']]);
    }
  });

  it('does not forward a root key rotation begun on a standby, so that it fails at the last share', async () => {
    const cluster = createFakeCluster({ flavor });
    const { keys, rootToken } = cluster.initAndUnseal({ shares: 3, threshold: 2 });
    const standby = cluster.nodes.find(node => !node.active) as (typeof cluster.nodes)[number];
    const one = { secret_shares: 1, secret_threshold: 1 };
    const here = await request(standby.fetch, rootToken, 'POST', 'sys/rotate/root/init', one);
    const { nonce } = here.data;
    expect((await request(cluster.lb(), rootToken, 'GET', 'sys/rotate/root/init')).data).toMatchObject({
      started: false,
    });
    const part = (key: string | undefined): Promise<Reply> =>
      request(standby.fetch, rootToken, 'POST', 'sys/rotate/root/update', { key, nonce });
    expect((await part(keys[0])).data).toMatchObject({ progress: 1 });
    expect((await part(keys[1])).errors).toEqual(['no rotation in progress']);
  });

  it('still has a pending root key rotation on a node that stepped down and was re-elected', async () => {
    const cluster = createFakeCluster({ flavor });
    const { rootToken } = cluster.initAndUnseal({ shares: 3, threshold: 2 });
    const first = cluster.leader() as (typeof cluster.nodes)[number];
    const one = { secret_shares: 1, secret_threshold: 1 };
    const { nonce } = (await request(first.fetch, rootToken, 'POST', 'sys/rotate/root/init', one)).data;
    cluster.stepDown();
    cluster.clock.advance('30s');
    cluster.elect(first.id);
    expect((await request(first.fetch, rootToken, 'GET', 'sys/rotate/root/init')).data).toMatchObject({
      nonce,
    });
  });
});

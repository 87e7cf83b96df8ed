import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { type Reply, request } from './request.ts';

const openbao: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6'];
const seal = 'seal "shamir" {\n  shares = 3\n  threshold = 2\n}';

type Fetch = typeof globalThis.fetch;

/** The shares of a new sealed namespace `s`. */
async function sealedNamespace(fetch: Fetch, token: string): Promise<readonly string[]> {
  const created = await request(fetch, token, 'POST', 'sys/namespaces/s', { seal });
  return created.data['key_shares'] as string[];
}

const inNamespace = (fetch: Fetch, token: string): Promise<Reply> =>
  request(fetch, token, 'LIST', 'sys/policies/acl', undefined, { 'X-Vault-Namespace': 's' });

describe.each(openbao)('a namespace of %s with a seal of its own', flavor => {
  it('unseals with any two of its three shares, and with no other shares', async () => {
    const vault = createFakeVault({ flavor });
    const { root } = vault.keys;
    const shares = await sealedNamespace(vault.fetch, root);
    for (const [one, other] of [
      [0, 1],
      [2, 0],
      [1, 2],
    ] as const) {
      expect((await inNamespace(vault.fetch, root)).status).toBe(503);
      for (const key of [shares[one], shares[other]])
        await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
      expect((await inNamespace(vault.fetch, root)).status).toBe(200);
      await request(vault.fetch, root, 'POST', 'sys/namespaces/s/seal');
    }
    for (const key of ['11'.repeat(33), `${'22'.repeat(32)}07`])
      await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
    expect((await inNamespace(vault.fetch, root)).status).toBe(503);
  });

  it('unseals with the same shares after its root key and its keyring are rotated', async () => {
    const vault = createFakeVault({ flavor });
    const { root } = vault.keys;
    const within = { 'X-Vault-Namespace': 's' };
    const shares = await sealedNamespace(vault.fetch, root);
    const unseal = async () => {
      for (const key of shares.slice(0, 2))
        await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
    };
    await unseal();
    await request(vault.fetch, root, 'POST', 'sys/mounts/kv', { type: 'kv' }, within);
    await request(vault.fetch, root, 'POST', 'kv/a', { a: 'b' }, within);
    await request(vault.fetch, root, 'POST', 'sys/rotate/root', undefined, within);
    await request(vault.fetch, root, 'POST', 'sys/rotate/keyring', undefined, within);
    await request(vault.fetch, root, 'POST', 'sys/namespaces/s/seal');
    await unseal();
    expect((await request(vault.fetch, root, 'GET', 'kv/a', undefined, within)).data).toEqual({ a: 'b' });
    const status = await request(vault.fetch, root, 'GET', 'sys/key-status', undefined, within);
    expect(status.data['term']).toBe(2);
    expect((await request(vault.fetch, root, 'GET', 'sys/key-status')).data['term']).toBe(1);
  });

  it('stays sealed after the server is sealed and unsealed again', async () => {
    const vault = createFakeVault({ flavor });
    const { root, unseal } = vault.keys;
    const shares = await sealedNamespace(vault.fetch, root);
    for (const key of shares.slice(1))
      await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
    await request(vault.fetch, root, 'PUT', 'sys/seal');
    for (const key of unseal) await request(vault.fetch, root, 'PUT', 'sys/unseal', { key });
    const status = await request(vault.fetch, root, 'GET', 'sys/namespaces/s/seal-status');
    expect(status.data).toMatchObject({ sealed: true, progress: 0, t: 2, n: 3 });
    expect((await inNamespace(vault.fetch, root)).errors).toEqual(['namespace is sealed']);
  });

  it('is unsealed only on the active node, and stays unsealed on that node after it steps down', async () => {
    const cluster = createFakeCluster({ flavor, nodes: 3, seed: 5 });
    const { rootToken } = cluster.initAndUnseal({ shares: 1, threshold: 1 });
    cluster.clock.advance('30s');
    const first = cluster.leader();
    if (first === undefined) throw new Error('no leader');
    const standby = cluster.nodes.find(node => node.id !== first.id);
    if (standby === undefined) throw new Error('no standby');
    const shares = await sealedNamespace(first.fetch, rootToken);
    // An unseal request is forwarded to the active node.
    for (const key of shares.slice(0, 2))
      await request(standby.fetch, rootToken, 'POST', 'sys/namespaces/s/unseal', { key });
    expect((await inNamespace(first.fetch, rootToken)).status).toBe(200);
    expect((await inNamespace(standby.fetch, rootToken)).errors).toEqual(['namespace is sealed']);
    await request(first.fetch, rootToken, 'PUT', 'sys/step-down');
    cluster.clock.advance('5s');
    expect(cluster.leader()?.id).not.toBe(first.id);
    expect((await inNamespace(first.fetch, rootToken)).status).toBe(200);
    const next = cluster.leader();
    if (next === undefined) throw new Error('no leader');
    expect((await inNamespace(next.fetch, rootToken)).errors).toEqual(['namespace is sealed']);
  });

  it('is sealed again when the fake is reset to an earlier checkpoint', async () => {
    const vault = createFakeVault({ flavor });
    const { root } = vault.keys;
    const shares = await sealedNamespace(vault.fetch, root);
    const mark = vault.mark();
    for (const key of shares.slice(1))
      await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
    expect((await inNamespace(vault.fetch, root)).status).toBe(200);
    vault.reset(mark);
    expect((await inNamespace(vault.fetch, root)).status).toBe(503);
  });

  it.each(['sys/rotate/root/init', 'sys/generate-root-token/attempt'])(
    'throws UNSUPPORTED_BY_FAKE for %s',
    async path => {
      const vault = createFakeVault({ flavor });
      const { root } = vault.keys;
      const shares = await sealedNamespace(vault.fetch, root);
      for (const key of shares.slice(1))
        await request(vault.fetch, root, 'POST', 'sys/namespaces/s/unseal', { key });
      const pending = request(vault.fetch, root, 'GET', path, undefined, { 'X-Vault-Namespace': 's' });
      await expect(pending).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
    },
  );
});

import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { rekeyRoutes } from '../../../src/seal/rekey/rekey-routes.ts';
import { rekeyId } from '../../../src/seal/rekey/store-evidence.ts';
import { rotateKeyring } from '../../../src/seal/rotate-keyring.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { formatShare } from '../../../src/shamir/share-text.ts';
import { split } from '../../../src/shamir/split.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import { networkError } from '../http/scripted-transport.ts';
import pgp from './fixtures/pgp-keys.json' with { type: 'json' };
import { failWith, interceptedCluster } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };

async function expectValid(vault: VaultClient, shares: readonly string[] = []): Promise<void> {
  expect((await rehearseShares(vault, shares, { takeOver: true })).proven).toHaveLength(5);
}

it('rekeyCluster stores nothing if the old shares are too few or wrong', async () => {
  const { vault, keys } = openCluster();
  const two = keys.slice(0, 2);
  const plan = { backup: false as const, ...scheme, keyStore: memoryStore() };
  await expect(rekeyCluster(vault, { ...plan, shares: two })).rejects.toThrow('2 given and 3 needed');
  const error = await failure(rekeyCluster(vault, { ...plan, shares: [...two, wrongShare(...two)] }));
  expect(error.code).toBe('SHARES_REJECTED');
  expect(plan.keyStore.keys).toBeUndefined();
});

it('rekeyCluster keeps the old shares valid if the store loses a new share', async () => {
  const { vault, keys } = openCluster();
  const store = memoryStore();
  const keyStore = { ...store, load: async () => store.keys?.keys && { keys: store.keys.keys.slice(1) } };
  await expect(rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore })).rejects.toThrow(
    'returned other shares',
  );
  await expectValid(vault, keys);
});

it('rekeyCluster keeps the old shares valid, and names the holder who enters a wrong new share', async () => {
  const { vault, keys } = openCluster();
  const keyStore = memoryStore();
  async function* newShares() {
    const four = keyStore.keys?.keys?.slice(0, 4) ?? [];
    yield* four;
    yield { holder: 'erin', share: wrongShare(...four) };
  }
  await expect(
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore, newShares: newShares() }),
  ).rejects.toThrow('check erin');
  await expectValid(vault, keys);
});

it('rekeyCluster keeps the old shares valid if the server rejects the new shares', async () => {
  let sent = 0;
  const { vault, keys } = openCluster(
    send => async request =>
      request.method === 'POST' && request.path.endsWith('/verify') && ++sent === 3
        ? responseOf(400, '{"errors":["rekey verification failed; incorrect key shares supplied"]}')
        : await send(request),
  );
  const error = await failure(
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore: memoryStore() }),
  );
  expect(error.code).toBe('SHARES_REJECTED');
  await expectValid(vault, keys);
});

it('rekeyCluster restarts the verification if the response to its first share is lost', async () => {
  let sent = 0;
  const { vault, keys } = openCluster(send => async request => {
    const response = await send(request);
    if (request.method === 'POST' && request.path.endsWith('/verify') && ++sent === 1)
      throw networkError('ECONNRESET');
    return response;
  });
  const keyStore = memoryStore();
  expect((await rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore })).valid).toBe('new');
  expect(sent).toBe(4);
  await expectValid(vault, keyStore.keys?.keys);
});

it('rekeyCluster reports the new shares as valid, but no key generation, if the seal status cannot be read afterwards', async () => {
  let sent = 0;
  const { vault, keys } = openCluster(send => async request => {
    if (request.method === 'POST' && request.path.endsWith('/verify')) sent++;
    if (sent === 3 && request.path.endsWith('/seal-status')) throw networkError('ECONNRESET');
    return await send(request);
  });
  const report = await rekeyCluster(vault, {
    backup: false,
    ...scheme,
    shares: keys,
    keyStore: memoryStore(),
  });
  expect(report).toMatchObject({ valid: 'new', mark: undefined });
});

it('rekeyCluster with compromised: true throws and keeps the old shares valid if the leader keeps changing', async () => {
  let term = 0;
  const { vault, keys } = openCluster(send => async request => {
    const response = await send(request);
    if (!request.path.endsWith('/sys/leader')) return response;
    return responseOf(
      200,
      JSON.stringify({ ...JSON.parse(await response.text()), active_time: new Date(term++) }),
    );
  });
  const plan = {
    backup: false as const,
    ...scheme,
    shares: keys,
    keyStore: memoryStore(),
    compromised: true,
  };
  await expect(rekeyCluster(vault, plan)).rejects.toThrow(
    'the old encryption key can still decrypt the new one',
  );
  await expectValid(vault, keys);
});

it('rotateKeyring fails if the rotation does not change the key term', async () => {
  const { vault } = openCluster(
    send => async request =>
      request.path.includes('/sys/rotate') ? responseOf(204, '') : await send(request),
  );
  await expect(rotateKeyring(vault, { timeoutMs: 5000 })).rejects.toThrow('still has term 1');
});

it('rekeyCluster rejects a function as "newShares" before it creates any shares', async () => {
  const { vault, keys } = openCluster();
  const plan = {
    backup: false as const,
    ...scheme,
    shares: keys,
    keyStore: memoryStore(),
    newShares: (() => []) as never,
  };
  await expect(rekeyCluster(vault, plan)).rejects.toThrow('newShares: must be an array');
  expect(plan.keyStore.keys).toBeUndefined();
});

it('rekeyCluster rejects pgp_keys without "newShares", the decrypted shares that it needs to verify', async () => {
  const { vault, keys } = openCluster();
  const pgp_keys = keys.map(() => pgp.keys['ed25519 with a cv25519 subkey'].key);
  await expect(
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, pgp_keys, onKeys() {} }),
  ).rejects.toThrow('newShares: is missing');
});

it('rekeyCluster finishes an interrupted rekey with "newShares" if the key store cannot read its shares back', async () => {
  const { vault, keys } = openCluster();
  const { api } = await rekeyRoutes(vault, 'test', {});
  const { nonce = '' } = await api.start({ ...scheme, require_verification: true });
  let newShares: readonly string[] = [];
  for (const key of keys.slice(0, 3)) {
    const update = await api.update({ key, nonce });
    if (update.complete) newShares = update.keys;
  }
  const keyStore = Object.assign(memoryStore(), { keys: { keys: newShares }, sealed: true });
  expect(
    (await rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore, newShares })).valid,
  ).toBe('new');
  await expectValid(vault, newShares);
});

it('rekeyCluster throws and leaves the rekey pending for a rerun if the old shares are passed as "newShares"', async () => {
  const { vault, keys } = openCluster();
  const { api } = await rekeyRoutes(vault, 'test', {});
  const { nonce = '' } = await api.start({ ...scheme, require_verification: true });
  let newShares: readonly string[] = [];
  for (const key of keys.slice(0, 3)) {
    const update = await api.update({ key, nonce });
    if (update.complete) newShares = update.keys;
  }
  const loadMark = async () => ({ seal: 'shamir', shares: 5, threshold: 3, pendingRekey: rekeyId(nonce) });
  const keyStore = Object.assign(memoryStore(), { keys: { keys: newShares }, sealed: true, loadMark });
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore };
  await expect(rekeyCluster(vault, { ...plan, newShares: keys })).rejects.toThrow(
    'Run this again with the new shares',
  );
  expect((await rekeyCluster(vault, { ...plan, newShares })).valid).toBe('new');
});

it('rekeyCluster reports the old shares as valid if its key store has unrelated shares with another threshold', async () => {
  const { vault, keys } = openCluster();
  const others = split(new Uint8Array(32), { shares: 5, threshold: 2 }).map(share =>
    formatShare(share, 'hex'),
  );
  const keyStore = Object.assign(memoryStore(), { keys: { keys: others } });
  expect((await rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore })).valid).toBe('old');
});

it('rekeyCluster fails if the store loses a new recovery share', async () => {
  const { vault, keys } = interceptedCluster({ nodes: 1, seal: { type: 'transit' } });
  const store = memoryStore();
  const load = async () => store.keys?.recovery_keys && { recovery_keys: store.keys.recovery_keys.slice(1) };
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore: { ...store, load } };
  await expect(rekeyCluster(vault, plan)).rejects.toThrow('returned other shares');
});

it('rekeyCluster throws if the third new share of a 2-of-3 split is mistyped, although the server verifies only two', async () => {
  const { vault, keys } = openCluster();
  const keyStore = memoryStore();
  async function* newShares(): AsyncGenerator<string> {
    const two = keyStore.keys?.keys?.slice(0, 2) ?? [];
    yield* [...two, wrongShare(...two)];
  }
  const plan = {
    backup: false as const,
    secret_shares: 3,
    secret_threshold: 2,
    shares: keys,
    keyStore,
    newShares: newShares(),
  };
  await expect(rekeyCluster(vault, plan)).rejects.toThrow(
    'do not belong to one key; the old shares are still valid',
  );
});

it('rekeyCluster says once which shares are valid if it is aborted while holders type', async () => {
  const { vault, keys } = openCluster();
  const keyStore = memoryStore();
  const stop = new AbortController();
  async function* newShares() {
    stop.abort();
    yield* keyStore.keys?.keys ?? [];
  }
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore, newShares: newShares() };
  const { message } = await failure(rekeyCluster(vault, plan, { signal: stop.signal }));
  expect(message).toMatch(/; the old shares are still valid$/);
});

it("rekeyCluster says what has become of the shares, whatever a server's error claims", async () => {
  const { vault, keys, intercept } = interceptedCluster();
  intercept(/^(?:PUT|POST) .*\/init$/, failWith(400, 'the old shares are still valid'));
  const rekeying = rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore: memoryStore() });
  await expect(rekeying).rejects.toThrow('This run has replaced no share');
});

it('rekeyCluster says only that the old shares are valid if it is aborted before the verification', async () => {
  const { vault, keys } = openCluster();
  const stop = new AbortController();
  const onProgress = ({ step }: { step: string }) => step === 'new-shares-stored' && stop.abort();
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore: memoryStore() };
  const { message } = await failure(rekeyCluster(vault, plan, { signal: stop.signal, onProgress }));
  expect(message).toMatch(/; the old shares are still valid$/);
});

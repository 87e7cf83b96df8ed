import { describe, expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import type { KeyStore } from '../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../src/seal/stores/key-stores.ts';
import { checkStoreScheme } from '../../../src/seal/stores/store-scheme.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { createFakeCluster } from '../../support/fakes.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import { memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };

const areValid = async (vault: VaultClient, shares: readonly string[] = []): Promise<boolean> =>
  (await rehearseShares(vault, shares, { takeOver: true })).proven.length === 5;

/** Leaves the state of a run that was killed after it stored the new shares. */
async function leaveWaiting(vault: VaultClient, shares: readonly string[], store: KeyStore): Promise<void> {
  const sys = sysKeys(vault);
  const { nonce = '' } = await sys.rotate.root.start({ ...scheme, require_verification: true });
  for (const key of shares.slice(0, 3)) {
    const update = await sys.rotate.root.update({ key, nonce });
    if (update.complete) await store.save({ keys: update.keys });
  }
}

it('rekeyCluster throws NOT_CONVERGED if a write-only key store already has shares, and advises keeping the store', async () => {
  const { vault, keys } = openCluster();
  const keyStore = Object.assign(memoryStore(), { sealed: true, keys: { keys } });
  await expect(
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore }),
  ).rejects.toMatchObject({
    code: 'NOT_CONVERGED',
    message: expect.stringContaining('Keep both the old shares and that store'),
  });
});

it('rekeyCluster throws NOT_CONVERGED if the server rejects the shares in its key store, and it has no current share to rehearse', async () => {
  const { vault } = openCluster();
  const other = createFakeCluster({ flavor: 'openbao-2.7', seed: 2 }).initAndUnseal();
  const keyStore = Object.assign(memoryStore(), { keys: { keys: other.keys } });
  const shares = (async function* (): AsyncGenerator<string> {})();
  expect(await failure(rekeyCluster(vault, { backup: false, ...scheme, shares, keyStore }))).toMatchObject({
    code: 'NOT_CONVERGED',
    message: expect.stringContaining('Run this again with the old shares'),
  });
});

it('an aborted rekey throws ABORTED even if every node is sealed and cannot cancel it', async () => {
  const stop = new AbortController();
  const { fake, vault, keys }: ReturnType<typeof openCluster> = openCluster(send => async request => {
    const response = await send(request);
    if (request.path.endsWith('/update')) {
      for (const { id } of fake.nodes) fake.restart(id);
      stop.abort();
    }
    return response;
  });
  const plan = { backup: false as const, ...scheme, shares: keys, keyStore: memoryStore() };
  expect((await failure(rekeyCluster(vault, plan, { signal: stop.signal }))).code).toBe('ABORTED');
});

describe.each(['first', 'resumed'])('an abort of a rekey (%s run)', run => {
  it('keeps the old shares valid if it happens while the new shares are being stored', async () => {
    const { vault, keys } = openCluster();
    const stop = new AbortController();
    const store = memoryStore();
    if (run === 'resumed') await leaveWaiting(vault, keys, store);
    const keyStore: KeyStore = { ...store, save: newKeys => store.save(newKeys).then(() => stop.abort()) };
    const rekey = rekeyCluster(
      vault,
      { backup: false, ...scheme, shares: keys, keyStore },
      { signal: stop.signal },
    );
    expect((await failure(rekey)).code).toBe('ABORTED');
    expect(await areValid(vault, keys)).toBe(true);
  });

  it('does not stop rekeyCluster from reporting the new shares as valid if the last verification response is lost', async () => {
    const stop = new AbortController();
    let verified = 0;
    const { vault, keys } = openCluster(send => async request => {
      const response = await send(request);
      if (request.method !== 'POST' || !request.path.endsWith('/verify') || ++verified !== 3) return response;
      stop.abort();
      throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
    });
    const keyStore = memoryStore();
    if (run === 'resumed') await leaveWaiting(vault, keys, keyStore);
    const { valid } = await rekeyCluster(
      vault,
      { backup: false, ...scheme, shares: keys, keyStore },
      { signal: stop.signal },
    );
    expect([valid, stop.signal.aborted]).toEqual(['new', true]);
    expect(await areValid(vault, keyStore.keys?.keys)).toBe(true);
  });
});

it('a rerun of rekeyCluster finishes a pending rekey only once enough key stores have saved the new shares', async () => {
  const { vault, keys } = openCluster();
  const [first, second] = [memoryStore(), Object.assign(memoryStore(), { name: 'second' })];
  await leaveWaiting(vault, keys, first);
  const plan = {
    backup: false as const,
    ...scheme,
    shares: keys,
    keyStore: keyStores([first, second], { onProblem() {} }),
  };
  second.fails = 'before';
  expect((await failure(rekeyCluster(vault, plan))).code).toBe('KEYS_NOT_HANDED_OVER');
  second.fails = undefined;
  expect((await rekeyCluster(vault, plan)).detail).toMatch(/^finished the rekey/);
  expect(await areValid(vault, second.keys?.keys)).toBe(true);
});

describe('a key store that requires a fixed share count and threshold', () => {
  const store = { ...memoryStore(), name: 'envelopes', init: { ...scheme, secret_threshold: 2 } };

  it('makes rekeyCluster reject other values before any request, even if keyStores() wraps the store', async () => {
    const { vault, keys } = openCluster(() => () => expect.unreachable());
    for (const keyStore of [keyStores([Promise.resolve(store)]), keyStores([memoryStore(), store]), store]) {
      const error = await failure(rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore }));
      expect(error.message).toMatch(/^secret_threshold: is 3, but .*envelopes needs 2/);
    }
  });

  it('cannot be combined in keyStores with a store that requires other values', () => {
    const other = { ...memoryStore(), init: scheme };
    expect(() => keyStores([store, other])).toThrow('stores[1].init.secret_threshold: is 3');
  });

  it('is checked against recovery_shares and recovery_threshold under auto-unseal', () => {
    checkStoreScheme(store, { recovery_shares: 5, recovery_threshold: 2 }, 'recovery');
    expect(() => checkStoreScheme(store, store.init, 'recovery')).toThrow('recovery_shares: is missing');
  });
});

describe('rekeyCluster with compromised: true', () => {
  it.each([false, true])(
    'creates new shares two minutes after the keyring rotation or a later election (election: %s)',
    async elects => {
      const { vault, keys, fake } = openCluster();
      let sinceMs = fake.clock.now();
      let polls = 0;
      const onProgress = (): void => {
        if (!elects || ++polls !== 8) return;
        fake.stepDown();
        sinceMs = fake.clock.now();
      };
      const onKeys = async (): Promise<void> => {
        expect((await vault.sys.keyStatus()).term).toBe(2);
        expect(fake.clock.now() - sinceMs).toBeGreaterThan(120_000);
      };
      const report = await rekeyCluster(
        vault,
        { backup: false, ...scheme, shares: keys, onKeys, compromised: true },
        { onProgress },
      );
      expect(report.nextSteps?.join()).toContain('The keyring was rotated first');
    },
  );

  it('verifies the current shares first, and does not rotate the keyring if one is wrong', async () => {
    const { vault, keys } = openCluster();
    const shares = [...keys.slice(0, 2), wrongShare(...keys.slice(0, 2))];
    const plan = { backup: false as const, ...scheme, shares, keyStore: memoryStore(), compromised: true };
    expect((await failure(rekeyCluster(vault, plan))).code).toBe('SHARES_REJECTED');
    expect((await vault.sys.keyStatus()).term).toBe(1);
  });

  it('throws if "compromised" is passed in the options argument instead of the plan argument', async () => {
    const { vault, keys } = openCluster();
    const rekey = rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore: memoryStore() }, {
      compromised: true,
    } as object);
    expect(await failure(rekey)).toMatchObject({ code: 'INVALID_INPUT', where: 'compromised' });
  });
});

it('rekeyCluster advises keeping the old and new shares if the last verification response is lost and the token has expired', async () => {
  let verified = 0;
  const { vault, keys } = openCluster(send => async request => {
    const response = await send(request);
    if (request.method !== 'POST' || !request.path.endsWith('/verify') || ++verified !== 3) return response;
    await vault.auth.token.revokeSelf();
    throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
  });
  const error = await failure(
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore: memoryStore() }),
  );
  expect(error.message).toMatch(/the token expired.*keep both/);
});

it('rekeyCluster reports the new shares as valid, with a warning in nextSteps, if the store cannot record their key generation', async () => {
  const { vault, keys } = openCluster();
  const keyStore = { ...memoryStore(), saveMark: () => Promise.reject(new Error('disk full')) };
  const { valid, nextSteps } = await rekeyCluster(vault, {
    backup: false,
    ...scheme,
    shares: keys,
    keyStore,
  });
  expect([valid, nextSteps?.at(-1)]).toEqual([
    'new',
    expect.stringContaining('could not record their key generation'),
  ]);
});

it('rehearseShares still checks the shares if timeoutMs has already elapsed', async () => {
  const { vault, keys } = openCluster();
  expect((await rehearseShares(vault, keys, { timeoutMs: -1 })).proven).toHaveLength(5);
});

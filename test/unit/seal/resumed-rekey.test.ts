import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import { type KeyMark, parseMark } from '../../../src/seal/key-generation/key-mark.ts';
import { rekeyId } from '../../../src/seal/rekey/store-evidence.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { askShares, type ShareQuestion } from '../../../src/seal/stores/ask-shares.ts';
import type { KeyStore } from '../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../src/seal/stores/key-stores.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { wrongShare } from '../../support/wrong-share.ts';
import pgp from './fixtures/pgp-keys.json' with { type: 'json' };
import { interceptedCluster } from './intercepted-cluster.ts';
import { envelopeStore, type MemoryStore, memoryStore } from './memory-store.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };
const sharesIn = (store: MemoryStore): readonly string[] => store.keys?.keys ?? [];

function withMark(store: MemoryStore, keep = (saved: KeyMark): unknown => saved): MemoryStore {
  let mark: KeyMark | undefined;
  return Object.assign(store, {
    sealed: true,
    saveMark: async (saved: KeyMark) => {
      mark = parseMark(keep(saved)) ?? mark;
    },
    loadMark: async () => mark,
  });
}
/** As `holderFiles` with PGP, which has no check codes, and with age. */
const pgpStore = (): MemoryStore => withMark(memoryStore());
const ageStore = (): MemoryStore => withMark(envelopeStore());
const bareStore = (): MemoryStore => Object.assign(memoryStore(), { sealed: true });
/** Its key generation record has only the fields that 0.4.0 wrote before a rekey completed. */
const legacyStore = (): MemoryStore =>
  withMark(memoryStore(), ({ clusterId, seal, shares, threshold, generation }) => ({
    clusterId,
    seal,
    shares,
    threshold,
    generation,
  }));

/** The key generation is unknown to a token that may not take snapshots. */
const withoutSnapshots =
  (send: Transport): Transport =>
  async request =>
    request.path.endsWith('/snapshot')
      ? responseOf(403, '{"errors":["permission denied"]}')
      : await send(request);

function site(wrap = (transport: Transport): Transport => transport) {
  const { fake, vault, keys, intercept } = interceptedCluster({ nodes: 1 });
  const transport = wrap(fake.transport);
  intercept(/./, (_, request) => transport(request));
  const rekey = (keyStore: KeyStore, plan: Partial<RekeyPlan>, takeOver = false) =>
    rekeyCluster(vault, { backup: false, ...scheme, shares: keys, keyStore, ...plan }, { takeOver });
  return {
    vault,
    keys,
    rekey,
    /** Fills the store with the shares of a rekey that is then cancelled. */
    cancel: (keyStore: MemoryStore) => failure(rekey(keyStore, { newShares: [] })),
    /** Fills the store with the shares of a rekey that stays pending, because its run never continues. */
    abandon: (keyStore: MemoryStore) =>
      new Promise<void>(resolve => {
        const ask = () => new Promise<never>(() => resolve());
        void rekey(keyStore, { newShares: askShares({ threshold: 3, ask }) });
      }),
  };
}

describe.each([
  ['without share checksums', pgpStore],
  ['with share checksums', ageStore],
])('a rerun of rekeyCluster with a write-only key store, %s,', (_, newStore) => {
  it('throws and advises keeping both share sets if "shares" and "newShares" are swapped', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const error = await failure(rekey(store, { shares: sharesIn(store), newShares: keys }));
    expect(error.message).toMatch(/Keep both/);
  });

  it('does not report the stored shares of a cancelled rekey as valid if the old shares are passed as "newShares"', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const outcome = await rekey(store, { newShares: keys }).then(({ valid }) => valid, String);
    expect(outcome).toMatch(/^old$|are not the shares in/);
  });

  it('throws if the rekey has finished and its new shares, which the store holds, are passed as "shares"', async () => {
    const { rekey } = site();
    const store = newStore();
    await rekey(store, {});
    expect((await failure(rekey(store, { shares: sharesIn(store) }))).message).toContain(
      'has the current shares',
    );
  });

  it('finishes a pending rekey whose new shares are in that store', async () => {
    const { rekey, abandon } = site();
    const store = newStore();
    await abandon(store);
    const { valid, mark } = await rekey(store, { newShares: sharesIn(store) });
    expect([valid, await store.loadMark?.()]).toEqual(['new', mark]);
  });

  it('does not finish a pending rekey whose new shares are in another store', async () => {
    const { vault, keys, rekey, cancel, abandon } = site();
    const [store, other] = [newStore(), newStore()];
    await cancel(store);
    await abandon(other);
    await failure(rekey(store, { newShares: sharesIn(other) }));
    expect((await rehearseShares(vault, keys, { takeOver: true })).proven).toHaveLength(5);
  });
});

it.each([
  ['only for the current shares if the store has no share checksums', pgpStore, ['current']],
  ['for the new and then the current shares if the store has share checksums', ageStore, ['new', 'current']],
])('the rerun of a cancelled rekey prompts %s', async (_, newStore, sets) => {
  const { keys, rekey, cancel } = site();
  const store = newStore();
  await cancel(store);
  const prompted: unknown[] = [];
  const ask = async ({ set, answered }: ShareQuestion) => {
    prompted.push(set);
    return (set === 'new' ? sharesIn(store) : keys)[answered.length];
  };
  const prompt = () => askShares({ threshold: 3, ask });
  expect((await rekey(store, { shares: prompt(), newShares: prompt() })).valid).toBe('old');
  expect(prompted).toEqual(sets.flatMap(set => [set, set, set]));
});

it('rekeyCluster reports valid: "old" if the old shares are passed as "newShares" and the verification gets a 502', async () => {
  const { keys, rekey } = site(
    send => async request =>
      request.path.endsWith('/verify') ? responseOf(502, 'Bad Gateway') : await send(request),
  );
  expect((await rekey(pgpStore(), { newShares: keys })).valid).toBe('old');
});

describe('a rerun of rekeyCluster with a write-only key store without share checksums', () => {
  it('throws NOT_CONVERGED if holders enter their old and then their new shares after a rekey whose completion was not recorded', async () => {
    const { keys, rekey } = site();
    const store = withMark(memoryStore(), mark => mark.generation === undefined && mark);
    await rekey(store, {});
    const holders = ['A', 'B', 'C'];
    const ask = async ({ holder, problem }: ShareQuestion) =>
      (problem === undefined ? keys : sharesIn(store))[holders.indexOf(holder)];
    const error = await failure(rekey(store, { shares: askShares({ threshold: 3, holders, ask }) }));
    expect(error).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringMatching(/Keep both.*rehearseShares/),
    });
  });

  it('reports the old shares as valid if someone else cancelled the rekey and the key generation ID is unchanged', async () => {
    const { vault, keys, rekey, abandon } = site();
    const store = pgpStore();
    await abandon(store);
    await rehearseShares(vault, keys, { takeOver: true });
    expect((await rekey(store, {})).valid).toBe('old');
  });

  it('throws NOT_CONVERGED if another run finishes the rekey while this one prompts for shares', async () => {
    const { rekey, abandon } = site();
    const store = withMark(memoryStore(), mark => mark.generation === undefined && mark);
    await abandon(store);
    async function* shares(): AsyncGenerator<string> {
      await rekey(store, { newShares: sharesIn(store) });
      yield* sharesIn(store);
    }
    expect((await failure(rekey(store, { shares: shares() }, true))).code).toBe('NOT_CONVERGED');
  });

  it('reports the old shares as valid after a cancelled run, even if the token cannot read the key generation ID', async () => {
    const { rekey, cancel } = site(withoutSnapshots);
    const store = pgpStore();
    await cancel(store);
    expect((await rekey(store, { newShares: sharesIn(store) })).valid).toBe('old');
  });

  it('reports the old shares as valid after takeOver: true cancels the rekey, even without a key generation ID', async () => {
    const { rekey, abandon } = site(withoutSnapshots);
    const store = pgpStore();
    await abandon(store);
    expect((await rekey(store, {}, true)).valid).toBe('old');
    expect((await rekey(store, {})).valid).toBe('old');
  });

  it('throws NOT_CONVERGED, and does not assume a cancellation, if one of two earlier concurrent runs finished the rekey and the other failed', async () => {
    const { rekey } = site(withoutSnapshots);
    const store = pgpStore();
    const ask = async () => void (await rekey(store, { newShares: sharesIn(store) }));
    await failure(rekey(store, { newShares: askShares({ threshold: 3, ask }) }));
    expect((await failure(rekey(store, { shares: sharesIn(store) }))).code).toBe('NOT_CONVERGED');
  });

  it.each([
    ['that recorded the ID of the rekey', pgpStore, 'its shares are in memory'],
    ['that recorded no rekey ID', legacyStore, 'Nothing shows'],
  ])(
    'reports the new shares as valid if the last verification response is lost (store %s)',
    async (_, newStore, text) => {
      let sent = 0;
      const { rekey, abandon } = site(send => async request => {
        const response = await send(request);
        const isLast = request.path.endsWith('/verify') && request.method !== 'GET' && ++sent === 3;
        return isLast ? responseOf(502, 'Bad Gateway') : response;
      });
      const store = newStore();
      await abandon(store);
      expect(await rekey(store, { newShares: sharesIn(store) })).toMatchObject({
        valid: 'new',
        detail: expect.stringContaining(text),
      });
    },
  );

  it('throws NOT_CONVERGED if someone else cancels the rekey while the old shares are entered as "newShares"', async () => {
    const { vault, keys, rekey, abandon } = site();
    const store = pgpStore();
    await abandon(store);
    async function* newShares(): AsyncGenerator<string> {
      await rehearseShares(vault, keys, { takeOver: true });
      yield* keys;
    }
    const error = await failure(rekey(store, { shares: sharesIn(store), newShares: newShares() }));
    expect(error.code).toBe('NOT_CONVERGED');
  });

  it.each([
    ['a key generation record without a rekey ID (release 0.4.0)', legacyStore],
    ['no key generation record', bareStore],
  ])(
    'finishes a pending rekey for a store with %s, and warns that the store may lack the new shares',
    async (_, newStore) => {
      const { vault, rekey, abandon } = site();
      const store = newStore();
      await abandon(store);
      const { valid, detail, nextSteps } = await rekey(store, { newShares: sharesIn(store) });
      expect([valid, (await store.loadMark?.())?.generation]).toEqual(['new', undefined]);
      expect(detail).toContain('Nothing shows that they are in memory');
      expect(nextSteps?.[0]).toContain('Check that "newShares" came from memory');
      expect((await rehearseShares(vault, sharesIn(store))).proven).toHaveLength(5);
    },
  );
});

it.each([
  ['share checksums', ageStore],
  ['key generation records', pgpStore],
])('a resumed rekey uses only the key stores whose %s match the new shares', async (_, newStore) => {
  for (const isPending of [true, false]) {
    const { rekey, abandon } = site();
    const named = (name: string): MemoryStore => Object.assign(newStore(), { name });
    const [full, empty] = [named('usbA'), named('usbB')];
    await (isPending ? abandon(full) : rekey(full, {}));
    const both = keyStores([full, empty], { atLeast: 1, onProblem() {} });
    const { detail, nextSteps } = await rekey(both, { newShares: sharesIn(full) });
    expect(detail).toMatch(/its shares are in usbA$/);
    expect(nextSteps).toContainEqual(expect.stringContaining('in usbA is missing: usbB'));
    expect(await empty.loadMark?.()).toBeUndefined();
  }
});

it('rekeyId returns the first 16 hex digits of a SHA-256 hash, the format that key stores save as "pendingRekey"', () => {
  // This is the first SHA-256 example of FIPS 180.
  expect(rekeyId('abc')).toBe('ba7816bf8f01cfea');
});

describe('a resumed rekey whose second key store is left over from a cancelled rekey', () => {
  async function withStaleCopy(newFull: () => MemoryStore, newStale: () => MemoryStore) {
    const cluster = site();
    const full = Object.assign(newFull(), { name: 'usbA' });
    const stale = Object.assign(newStale(), { name: 'usbB' });
    await cluster.cancel(stale);
    return { ...cluster, full, both: keyStores([full, stale], { atLeast: 1, onProblem() {} }) };
  }

  it.each([
    ['pending', 'no share checksums', pgpStore],
    ['finished', 'no share checksums', pgpStore],
    ['pending', 'other share checksums', ageStore],
  ])(
    'omits that store from its report if the rekey is %s, and the store has %s',
    async (state, _, newStale) => {
      const { rekey, abandon, full, both } = await withStaleCopy(ageStore, newStale);
      await (state === 'pending' ? abandon(full) : rekey(full, {}));
      expect((await rekey(both, { newShares: sharesIn(full) })).detail).toMatch(/its shares are in usbA$/);
    },
  );

  it('names only the up-to-date first store in the error that says a store already has the current shares', async () => {
    const { rekey, full, both } = await withStaleCopy(pgpStore, pgpStore);
    await rekey(full, {});
    await expect(rekey(both, { shares: sharesIn(full) })).rejects.toThrow('keyStore: usbA has the current');
  });
});

describe('rekeyCluster with compromised: true, after an earlier rekey has finished,', () => {
  const unfinishedStore = (): MemoryStore =>
    withMark(envelopeStore(), mark => mark.generation === undefined && mark);

  it.each([
    ['has recorded its key generation ID', ageStore, undefined],
    ['has no key generation record', memoryStore, undefined],
    ['has no key generation ID because snapshots are denied', ageStore, withoutSnapshots],
  ])("rejects reusing that rekey's key store if the store %s", async (_, newStore, wrap) => {
    const { rekey } = site(wrap);
    const store = newStore();
    await rekey(store, {});
    const rerun = rekey(store, { newShares: sharesIn(store), compromised: true });
    await expect(rerun).rejects.toThrow('has the current shares');
  });

  it('resumes that rekey if its key store did not record the completion, and warns that the keyring was not rotated', async () => {
    const { rekey } = site();
    const store = unfinishedStore();
    await rekey(store, {});
    const { valid, nextSteps } = await rekey(store, { newShares: sharesIn(store), compromised: true });
    expect(valid).toBe('new');
    expect(nextSteps).toContainEqual(expect.stringContaining('This run did not rotate the keyring'));
  });
});

describe.each([{ secret_shares: 4 }, { secret_threshold: 2 }])(
  'a rerun of rekeyCluster whose plan has changed to %j',
  change => {
    it('throws if the key store has the shares of a rekey that finished with the earlier plan', async () => {
      const { rekey } = site();
      const store = ageStore();
      await rekey(store, {});
      const rerun = rekey(store, { ...change, newShares: sharesIn(store) });
      await expect(rerun).rejects.toThrow('has the current shares');
    });

    it('throws instead of finishing a rekey that is pending with the earlier plan', async () => {
      const { rekey, abandon } = site();
      const store = memoryStore();
      await abandon(store);
      await expect(rekey(store, change)).rejects.toThrow('another rekey is in progress');
    });
  },
);

describe('a rerun of rekeyCluster throws, and does not report the valid shares in its key store as invalid,', () => {
  it.each<
    [string, () => MemoryStore, (old: readonly string[], stored: readonly string[]) => readonly string[]]
  >([
    ['too few of them are entered', ageStore, (_, stored) => stored.slice(0, 2)],
    ['other shares are entered, and the store has share checksums', ageStore, old => old],
    ['other shares are entered, and the store has no share checksums', pgpStore, old => old],
  ])('if %s', async (_, newStore, enter) => {
    const { keys, rekey } = site();
    const store = newStore();
    await rekey(store, {});
    const rerun = rekey(store, { shares: [], newShares: enter(keys, sharesIn(store)) });
    await expect(rerun).rejects.toThrow('could not be verified against the cluster. Keep both');
  });

  it('if the store has only a threshold of shares, and one is corrupt', async () => {
    const { keys, rekey } = site();
    const two = keys.slice(0, 2);
    const store = Object.assign(memoryStore(), { keys: { keys: [...two, wrongShare(...two)] } });
    await expect(rekey(store, { shares: [] })).rejects.toThrow('Keep both');
  });

  it('if they are passed as "shares", and the store can return only their checksums', async () => {
    const { keys, rekey } = site();
    const store = Object.assign(envelopeStore(), { keys: { keys } });
    await expect(rekey(store, {})).rejects.toThrow('has the current shares');
  });

  it('if takeOver: true cancels the rekey of another operator', async () => {
    const { vault, rekey } = site(withoutSnapshots);
    const store = pgpStore();
    await rekey(store, {});
    await sysKeys(vault).rotate.root.start({ ...scheme, require_verification: true });
    await expect(rekey(store, { shares: sharesIn(store) }, true)).rejects.toThrow('Keep both');
  });
});

describe('if a proxy delays the last verification share, so that the rekey completes just before it is cancelled,', () => {
  /** Responds to the last share of each round with a 502, and holds it back until a rekey is cancelled. */
  function delayingLastShare(send: Transport): Transport {
    let sent = 0;
    let deliver: (() => Promise<unknown>) | undefined;
    return withoutSnapshots(async request => {
      if (request.method === 'POST' && request.path.endsWith('/verify') && ++sent % 3 === 0) {
        deliver = () => send(request);
        return responseOf(502, 'Bad Gateway');
      }
      if (request.method === 'DELETE' && request.path.endsWith('/init')) await deliver?.();
      return await send(request);
    });
  }

  it('rekeyCluster reports the new shares as valid, and does not record the rekey as cancelled', async () => {
    const { rekey } = site(delayingLastShare);
    const saved: KeyMark[] = [];
    const store = withMark(memoryStore(), mark => saved.push(mark) && mark);
    expect((await rekey(store, {})).valid).toBe('new');
    expect(saved.filter(mark => mark.cancelled)).toEqual([]);
  });

  it('a rerun of rekeyCluster throws and advises keeping both share sets', async () => {
    const { rekey, abandon } = site(delayingLastShare);
    const store = pgpStore();
    await abandon(store);
    const rerun = rekey(store, { shares: sharesIn(store), newShares: sharesIn(store) }, true);
    await expect(rerun).rejects.toThrow('Keep both');
  });
});

describe('a rerun of rekeyCluster while a rekey into another store is pending', () => {
  async function withOtherPending(store: MemoryStore) {
    const { rekey, cancel, abandon } = site();
    await cancel(store);
    await abandon(memoryStore());
    return (takeOver: boolean) => rekey(store, { newShares: sharesIn(store) }, takeOver);
  }

  it.each([
    ['has readable shares of a cancelled rekey', memoryStore, 'another rekey is in progress (its new shares'],
    ['records the ID of a different rekey', pgpStore, 'did not create the shares in memory'],
  ])('cancels that rekey only with takeOver: true (own store %s)', async (_, newStore, message) => {
    const rerun = await withOtherPending(newStore());
    await expect(rerun(false)).rejects.toThrow(message);
    expect(await rerun(true)).toMatchObject({
      valid: 'old',
      detail: expect.stringContaining('from an interrupted rekey'),
    });
  });
});

it('a resumed rekey confirms from share checksums alone that its write-only key store has the new shares', async () => {
  const { rekey, abandon } = site();
  const store = envelopeStore();
  await abandon(store);
  expect((await rekey(store, { newShares: sharesIn(store) })).detail).toContain('its shares are in memory');
});

it('a resumed rekey with PGP keys verifies "newShares", and not the encrypted shares in its store', async () => {
  const { keys, rekey, abandon } = site();
  const store = memoryStore();
  await abandon(store);
  const newShares = sharesIn(store);
  store.keys = { keys: newShares.map(share => `c1c04c${share.repeat(4)}`) };
  const pgp_keys = keys.map(() => pgp.keys['ed25519 with a cv25519 subkey'].key);
  expect((await rekey(store, { pgp_keys, newShares })).valid).toBe('new');
});

it('a resumed rekey reports the key generation of the old shares (previousMark) if the last verification response is lost', async () => {
  let sent = 0;
  const { rekey, abandon } = site(send => async request => {
    const response = await send(request);
    const isLast = request.path.endsWith('/verify') && request.method === 'POST' && ++sent === 3;
    return isLast ? responseOf(502, 'Bad Gateway') : response;
  });
  const store = memoryStore();
  await abandon(store);
  const { mark, previousMark } = await rekey(store, {});
  expect(previousMark?.generation).toBeDefined();
  expect(previousMark?.generation).not.toBe(mark?.generation);
});

it('a resumed rekey advises keeping both share sets if the token expires', async () => {
  const { vault, keys, rekey } = site();
  const store = Object.assign(envelopeStore(), { keys: { keys } });
  async function* newShares(): AsyncGenerator<string> {
    await vault.auth.token.revokeSelf();
    yield* keys;
  }
  await expect(rekey(store, { newShares: newShares() })).rejects.toThrow(/the token expired.*keep both/);
});

it.each(['first', 'resumed'])('rekeyCluster closes the "newShares" iterator (%s run)', async run => {
  const { rekey, abandon } = site();
  const store = pgpStore();
  if (run === 'resumed') await abandon(store);
  let isClosed = false;
  async function* newShares(): AsyncGenerator<string> {
    try {
      yield* sharesIn(store);
    } finally {
      isClosed = true;
    }
  }
  await rekey(store, { newShares: newShares() });
  expect(isClosed).toBe(true);
});

it('a rerun of a cancelled rekey with secret_threshold: 2 needs only two "newShares" to report the old shares as valid', async () => {
  const { rekey } = site();
  const store = ageStore();
  await failure(rekey(store, { secret_threshold: 2, newShares: [] }));
  const newShares = sharesIn(store).slice(0, 2);
  expect((await rekey(store, { secret_threshold: 2, newShares })).valid).toBe('old');
});

it('the rerun of a finished rekey prompts only a threshold of holders for their current shares', async () => {
  const { keys, rekey } = site();
  const store = memoryStore();
  await rekey(store, {});
  const prompted: unknown[] = [];
  const ask = async ({ set }: ShareQuestion) => keys[prompted.push(set) - 1];
  expect((await rekey(store, { shares: askShares({ threshold: 3, ask }) })).valid).toBe('new');
  expect(prompted).toEqual(['current', 'current', 'current']);
});

it("rekeyCluster throws if its key store has the current shares, even if the store's prepare() allows overwriting them", async () => {
  const { keys, rekey } = site();
  const store = Object.assign(memoryStore(), { keys: { keys }, prepare: async () => {} });
  await expect(rekey(store, {})).rejects.toThrow('has the current shares');
  expect(sharesIn(store)).toEqual(keys);
});

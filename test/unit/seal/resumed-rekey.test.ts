import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { type KeyMark, parseMark } from '../../../src/seal/key-generation/key-mark.ts';
import { type RekeyPlan, rekeyCluster } from '../../../src/seal/rekey/rekey-cluster.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { askShares, type ShareQuestion } from '../../../src/seal/stores/ask-shares.ts';
import type { KeyStore } from '../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../src/seal/stores/key-stores.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { envelopeStore, type MemoryStore, memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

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

function site(wrap?: (transport: Transport) => Transport) {
  const { vault, keys } = openCluster(wrap);
  const rekey = (keyStore: KeyStore, plan: Partial<RekeyPlan>, takeOver = false) =>
    rekeyCluster(vault, { ...scheme, shares: keys, keyStore, ...plan }, { takeOver });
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
  ['without check codes', pgpStore],
  ['with check codes', ageStore],
])('a resumed rekey whose store only holders can read, %s,', (_, newStore) => {
  it('does not report "new" if the old and new shares are swapped', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const error = await failure(rekey(store, { shares: sharesIn(store), newShares: keys }));
    expect(error.message).toMatch(/Keep both/);
  });

  it('does not claim that the store has the current shares if they are also entered as "newShares"', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const outcome = await rekey(store, { newShares: keys }).then(({ valid }) => valid, String);
    expect(outcome).toMatch(/^old$|are not the shares in/);
  });

  it('does not report "old" when the shares of the finished rekey are entered as the current ones', async () => {
    const { rekey } = site();
    const store = newStore();
    await rekey(store, {});
    expect((await failure(rekey(store, { shares: sharesIn(store) }))).message).toContain(
      'has the current shares',
    );
  });

  it('finishes the pending rekey that filled the store', async () => {
    const { rekey, abandon } = site();
    const store = newStore();
    await abandon(store);
    const { valid, mark } = await rekey(store, { newShares: sharesIn(store) });
    expect([valid, await store.loadMark?.()]).toEqual(['new', mark]);
  });

  it('does not finish a pending rekey that filled another store', async () => {
    const { vault, keys, rekey, cancel, abandon } = site();
    const [store, other] = [newStore(), newStore()];
    await cancel(store);
    await abandon(other);
    await failure(rekey(store, { newShares: sharesIn(other) }));
    expect((await rehearseShares(vault, keys, { takeOver: true })).proven).toHaveLength(5);
  });
});

it.each([
  ['only for the current shares without check codes', pgpStore, ['current']],
  ['for a threshold of each set, by name, with check codes', ageStore, ['new', 'current']],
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

it('a rekey whose verification got no response does not mistake the old shares for the new shares', async () => {
  const { keys, rekey } = site(
    send => async request =>
      request.path.endsWith('/verify') ? responseOf(502, 'Bad Gateway') : await send(request),
  );
  expect((await rekey(pgpStore(), { newShares: keys })).valid).toBe('old');
});

describe('a resumed rekey without check codes', () => {
  it('does not report "old" if holders retype the shares of a finished rekey with no recorded generation', async () => {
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

  it('reports "old" if the cluster still has the generation that the lost rekey was to replace', async () => {
    const { vault, keys, rekey, abandon } = site();
    const store = pgpStore();
    await abandon(store);
    await rehearseShares(vault, keys, { takeOver: true });
    expect((await rekey(store, {})).valid).toBe('old');
  });

  it('does not report "old" if the rekey is finished elsewhere while it prompts', async () => {
    const { rekey, abandon } = site();
    const store = withMark(memoryStore(), mark => mark.generation === undefined && mark);
    await abandon(store);
    async function* shares(): AsyncGenerator<string> {
      await rekey(store, { newShares: sharesIn(store) });
      yield* sharesIn(store);
    }
    expect((await failure(rekey(store, { shares: shares() }))).code).toBe('NOT_CONVERGED');
  });

  it('reports "old" after a cancelled run, even if the key generation is unknown', async () => {
    const { rekey, cancel } = site(withoutSnapshots);
    const store = pgpStore();
    await cancel(store);
    expect((await rekey(store, { newShares: sharesIn(store) })).valid).toBe('old');
  });

  it('reports "old" after "takeOver" has cancelled it, even if the key generation is unknown', async () => {
    const { rekey, abandon } = site(withoutSnapshots);
    const store = pgpStore();
    await abandon(store);
    expect((await rekey(store, {}, true)).valid).toBe('old');
    expect((await rekey(store, {})).valid).toBe('old');
  });

  it('is not marked as cancelled by a first run that fails after another run has finished it', async () => {
    const { rekey } = site(withoutSnapshots);
    const store = pgpStore();
    const ask = async () => void (await rekey(store, { newShares: sharesIn(store) }));
    await failure(rekey(store, { newShares: askShares({ threshold: 3, ask }) }));
    expect((await failure(rekey(store, { shares: sharesIn(store) }))).code).toBe('NOT_CONVERGED');
  });

  it.each([
    ['names the rekey', pgpStore, 'its shares are in memory'],
    ['does not name the rekey', legacyStore, 'Nothing shows'],
  ])(
    'reports "new" if the last verification response is lost, and the key generation record %s',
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

  it('does not report "new" for the old shares if the rekey is lost before its verification', async () => {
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
    ['a key generation record of 0.4.0', legacyStore],
    ['no key generation record', bareStore],
  ])(
    'finishes a pending rekey for a store with %s, and claims nothing about the store',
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
  ['check codes', ageStore],
  ['key generation records', pgpStore],
])('a resumed rekey names and updates only the stores whose %s match', async (_, newStore) => {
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

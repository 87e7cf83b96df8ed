import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { type KeyMark, parseMark } from '../../../src/seal/key-generation/key-mark.ts';
import { type RekeyPlan, rekeyCluster } from '../../../src/seal/rekey/rekey-cluster.ts';
import { rehearseShares } from '../../../src/seal/shares/rehearse-shares.ts';
import { askShares, type ShareQuestion } from '../../../src/seal/stores/ask-shares.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { envelopeStore, type MemoryStore, memoryStore } from './memory-store.ts';
import { openCluster } from './open-cluster.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };
const sharesIn = (store: MemoryStore): readonly string[] => store.keys?.keys ?? [];

function withMark(store: MemoryStore): MemoryStore {
  let mark: KeyMark | undefined;
  return Object.assign(store, {
    sealed: true,
    saveMark: async (saved: KeyMark) => {
      mark = parseMark(saved);
    },
    loadMark: async () => mark,
  });
}
/** As `holderFiles` with PGP, which has no check codes, and with age. */
const pgpStore = (): MemoryStore => withMark(memoryStore());
const ageStore = (): MemoryStore => withMark(envelopeStore());

function site(wrap?: (transport: Transport) => Transport) {
  const { vault, keys } = openCluster(wrap);
  const rekey = (keyStore: MemoryStore, plan: Partial<RekeyPlan>, takeOver = false) =>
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
  it('does not report "new" when the two sets are entered the other way round', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const error = await failure(rekey(store, { shares: sharesIn(store), newShares: keys }));
    expect(error.message).toMatch(/Keep both/);
  });

  it('does not claim that the store has the current shares when those are entered twice', async () => {
    const { keys, rekey, cancel } = site();
    const store = newStore();
    await cancel(store);
    const told = await rekey(store, { newShares: keys }).then(({ valid }) => valid, String);
    expect(told).toMatch(/^old$|are not the shares in/);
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
  const asked: unknown[] = [];
  const ask = async ({ set, answered }: ShareQuestion) => {
    asked.push(set);
    return (set === 'new' ? sharesIn(store) : keys)[answered.length];
  };
  const prompt = () => askShares({ threshold: 3, ask });
  expect((await rekey(store, { shares: prompt(), newShares: prompt() })).valid).toBe('old');
  expect(asked).toEqual(sets.flatMap(set => [set, set, set]));
});

it('"takeOver" cancels a pending rekey of which the store shows nothing', async () => {
  const { rekey, abandon } = site();
  const store = Object.assign(memoryStore(), { sealed: true });
  await abandon(store);
  const plan = { newShares: sharesIn(store) };
  expect((await failure(rekey(store, plan))).message).toContain(
    'nothing shows that it created the shares in',
  );
  expect((await rekey(store, plan, true)).valid).toBe('old');
});

it('a rekey whose verification got no response does not take the old shares for the new ones', async () => {
  const { keys, rekey } = site(
    send => async request =>
      request.path.endsWith('/verify') ? responseOf(502, 'Bad Gateway') : await send(request),
  );
  expect((await rekey(pgpStore(), { newShares: keys })).valid).toBe('old');
});

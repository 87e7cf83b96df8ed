import { beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultError } from '../../../../src/core/errors.ts';
import { type ClusterKeys, type KeyStore, KeysExistError } from '../../../../src/seal/stores/key-store.ts';
import { type KeyStoreProblem, keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { shareCheck } from '../../../../src/seal/stores/share-check.ts';
import { findCopies } from '../../../../src/seal/stores/store-copies.ts';
import { failure, failureOf } from '../../../support/failure.ts';

const keys = { keys: ['aa', 'bb'], keys_base64: ['qg==', 'uw=='], root_token: 'canary-root' };
const never = (): Promise<never> => new Promise(() => {});

beforeEach(() => void vi.spyOn(process, 'emitWarning').mockImplementation(() => {}));

/** An in-memory store. `broken` overrides its methods. */
function memory(
  name: string,
  broken: Partial<Pick<KeyStore, 'prepare' | 'save' | 'load'>> = {},
): KeyStore & { content?: ClusterKeys | undefined } {
  return {
    name,
    async prepare() {
      if (this.content !== undefined) throw new KeysExistError(name, 'holds keys already');
    },
    async save(given) {
      this.content = given;
    },
    async load() {
      return this.content;
    },
    ...broken,
  };
}

const failsWith = (message: string) => async () => {
  throw new Error(message);
};

it('keyStores saves the keys in every store, and loads them', async () => {
  const [a, b, c] = [memory('a'), memory('b'), memory('c')];
  const store = keyStores([a, b, c]);
  expect(store.name).toBe('a, b, c');
  expect(await store.load()).toBeUndefined();
  await store.prepare();
  await store.save(keys);
  expect([a.content, b.content, c.content]).toEqual([keys, keys, keys]);
  expect(await store.load()).toEqual(keys);
});

it('keyStores saves if enough stores succeed, and reports the failed stores without leaking a key', async () => {
  const problems: KeyStoreProblem[] = [];
  const broken = memory('c', { save: failsWith(`could not send {"root_token":"canary-root"}`) });
  const store = keyStores([memory('a'), memory('b'), broken], {
    atLeast: 2,
    onProblem: problem => problems.push(problem),
  });
  await store.save(keys);
  expect(problems).toEqual([{ store: 'c', problem: 'could not send {"root_token":"[not shown]"}' }]);
});

it('keyStores save() throws and lists the successful stores if they are fewer than atLeast, and a later save() succeeds', async () => {
  const a = memory('a');
  const b = memory('b', { save: failsWith('the disk is full') });
  const c = memory('c', { save: never });
  const store = keyStores([a, b, c], { atLeast: 2, timeoutMs: 20 });
  const error = await failure(store.save(keys));
  expect(error).toMatchObject({ name: 'KeysNotStoredError', stored: ['a'], unknown: ['c'] });
  expect(error.message).toBe(
    'keyStores: only a has the keys, and 2 must: b: the disk is full; c: did not respond in time. ' +
      'Keep the keys, repair the stores and save the same keys again',
  );
  expect(JSON.stringify(error)).not.toContain('canary');
  expect(a.content).toEqual(keys);
  Object.assign(b, { save: memory('b').save });
  await store.save(keys);
  expect(b.content).toEqual(keys);
});

it('keyStores does not wait longer than timeoutMs for a hanging store', async () => {
  const hangs = memory('hangs', { prepare: never, save: never, load: never });
  const store = keyStores([hangs, memory('a'), memory('b')], { atLeast: 2, timeoutMs: 20 });
  expect(await store.load()).toBeUndefined();
  await store.prepare();
  await store.save(keys);
  expect(await store.load()).toEqual(keys);
});

it('keyStores fails prepare() if too few stores can accept keys', async () => {
  const full = memory('b', { prepare: failsWith('the disk is full') });
  await keyStores([memory('a'), full], { atLeast: 1 }).prepare();
  await expect(keyStores([memory('a'), full]).prepare()).rejects.toThrow(
    'keyStores: 1 of 2 stores can take keys and 2 are needed: b: the disk is full',
  );
});

it('keyStores fails prepare() if any store has keys, even if enough other stores are empty', async () => {
  const old = Object.assign(memory('old'), { content: keys });
  const error = await failure(keyStores([memory('a'), memory('b'), old], { atLeast: 2 }).prepare());
  expect(error).toMatchObject({
    name: 'KeysExistError',
    message: expect.stringContaining('old: holds keys'),
  });
});

it('keyStores loads the keys that enough stores agree on, and reports a store that has different keys', async () => {
  const cases = [
    [{ ...keys, keys: ['aa', 'cc'] }, 'has other key shares'],
    [{ ...keys, keys: ['bb'] }, 'has only 1 of 2 key shares'],
    [{ ...keys, root_token: 'other' }, 'has another root token'],
    [undefined, 'has no keys that can be read'],
  ] as const;
  for (const [content, problem] of cases) {
    const problems: KeyStoreProblem[] = [];
    const stores = [content, keys, keys].map((held, at) =>
      Object.assign(memory(`s${at}`), { content: held }),
    );
    const store = keyStores(stores, { atLeast: 2, onProblem: one => problems.push(one) });
    expect(await store.load()).toEqual(keys);
    expect(problems).toEqual([{ store: 's0', problem }]);
  }
});

it('keyStores load() returns shares that only one store has, and includes the root token if any store has it', async () => {
  const { root_token, ...shares } = keys;
  const [a, b, c] = [memory('a'), memory('b'), memory('c')];
  a.content = shares;
  expect(await keyStores([a, b, c], { atLeast: 2 }).load()).toEqual(shares);
  b.content = keys;
  expect((await keyStores([a, b, c], { atLeast: 2 }).load())?.root_token).toBe(root_token);
});

it('keyStores load() throws instead of choosing between stores that hold different keys', async () => {
  const [a, b] = [memory('a'), memory('b')];
  Object.assign(a, { content: keys });
  Object.assign(b, { content: { ...keys, keys: ['cc', 'dd'] } });
  for (const atLeast of [1, 2]) {
    await expect(keyStores([a, b], { atLeast }).load()).rejects.toThrow(
      'the stores hold different keys. Compared with a: b: has other key shares.',
    );
  }
});

it('keyStores throws instead of reporting no keys if too few stores respond', async () => {
  const down = (name: string): KeyStore => memory(name, { load: failsWith('is not mounted') });
  await expect(keyStores([memory('a'), down('b'), down('c')], { atLeast: 2 }).load()).rejects.toMatchObject({
    code: 'NOT_CONVERGED',
    retryable: true,
    message: expect.stringContaining('b: is not mounted; c: is not mounted'),
  });
  expect(await keyStores([memory('a'), memory('b'), down('c')], { atLeast: 2 }).load()).toBeUndefined();
});

it('keyStores skips and reports a store that cannot be opened, and names it by its index', async () => {
  const problems: KeyStoreProblem[] = [];
  const stores = [
    Promise.reject(new Error('/media/stick/keys.json cannot be written: ENOENT')),
    Promise.resolve(memory('b')),
    memory('c'),
  ];
  const store = keyStores(stores, { atLeast: 2, onProblem: one => problems.push(one) });
  await store.prepare();
  expect(store.name).toBe('stores[0], b, c');
  await store.save(keys);
  expect(await store.load()).toEqual(keys);
  const problem = '/media/stick/keys.json cannot be written: ENOENT';
  expect(problems).toEqual(Array(3).fill({ store: 'stores[0]', problem }));
  const same = keyStores([Promise.resolve(memory('a')), Promise.resolve(memory('a'))]);
  await expect(same.prepare()).rejects.toThrow('stores[1]: is the same place as stores[0]: a');
});

it('keyStores rejects a duplicate store, an empty list and an invalid atLeast', () => {
  expect(() => keyStores([memory('a'), memory('a')])).toThrow('stores[1]: is the same place as stores[0]: a');
  expect(() => keyStores([])).toThrow('stores: must have at least one store');
  for (const atLeast of [0, 2, 1.5])
    expect(() => keyStores([memory('a')], { atLeast })).toThrow(
      'atLeast: must be a whole number from 1 to 1',
    );
});

it('keyStores load() throws SHARES_INCONSISTENT if most stores agree on the keys, but fewer than atLeast', async () => {
  const stores = [keys, keys, { keys: ['cc', 'dd'] }].map((content, at) => ({
    ...memory(`s${at}`),
    content,
  }));
  expect((await failure(keyStores(stores).load())).code).toBe('SHARES_INCONSISTENT');
});

it('toJSON() of the error of a failed keyStores save() lists the stores that saved the keys', async () => {
  const error = await failure(keyStores([memory('a'), memory('b', { save: failsWith('full') })]).save(keys));
  expect(error.toJSON()).toMatchObject({ code: 'KEYS_NOT_HANDED_OVER', stored: ['a'], unknown: [] });
});

it('keyStores sets keepsRootToken after a save if one of the stores that succeeded keeps the token', async () => {
  const store = keyStores([{ ...memory('envelopes'), keepsRootToken: false }, memory('a')]);
  await store.save(keys);
  expect(store.keepsRootToken).toBe(true);
});

it('keyStores is interactive (asksPeople) if one of its stores is, even one that is passed as a promise', async () => {
  const store = keyStores([memory('a'), Promise.resolve({ ...memory('b'), asksPeople: true })]);
  await store.load();
  expect(store.asksPeople).toBe(true);
});

it.each([
  ['counts as one failed store', undefined, undefined],
  ['counts as one failed store while the signal is not aborted', new AbortController().signal, undefined],
  ['ends prepare() if the signal is aborted', AbortSignal.abort(), 'ABORTED'],
])('in keyStores, ABORTED from a non-interactive store %s', async (_, signal, code) => {
  const aborts = memory('a', { prepare: () => Promise.reject(new VaultError('ABORTED', 'aborted')) });
  const store = keyStores([aborts, { ...memory('b'), asksPeople: true }], { atLeast: 1 });
  const error = (await failureOf(store.prepare({ signal }))) as VaultError | undefined;
  expect(error?.code).toBe(code);
});

it('keyStores prepare() skips an interactive store that fails for a reason other than Ctrl-C', async () => {
  const broken = { ...memory('b', { prepare: failsWith('no terminal') }), asksPeople: true };
  await expect(keyStores([memory('a'), broken], { atLeast: 1 }).prepare()).resolves.toBeUndefined();
});

it('keyStores forwards the optional methods excludeCluster, loadChecks and hasOtherHolders to its stores', async () => {
  const excludeCluster = vi.fn(async () => {});
  const optional = { excludeCluster, loadChecks: async () => ['code'], hasOtherHolders: async () => true };
  const store = keyStores([memory('a'), Promise.resolve({ ...memory('b'), ...optional })]);
  await store.excludeCluster?.('prod');
  expect(excludeCluster).toHaveBeenCalledWith('prod');
  expect([await store.loadChecks?.(), await store.hasOtherHolders?.()]).toEqual([['code'], true]);
});

it.each([
  [true, [true, false]],
  [false, [false, false]],
  [undefined, [false, undefined]],
])(
  'findCopies (does any key store have the shares?) returns %s if the results per store are %j',
  async (expected, verdicts) => {
    const store = keyStores([memory('0'), memory('1')], { onProblem() {} });
    expect(await findCopies(store, async ({ name }) => verdicts[Number(name)])).toBe(expected);
  },
);

it('keyStores reports no problem for stores without the optional methods saveMark, loadMark and loadChecks', async () => {
  const onProblem = vi.fn();
  const store = keyStores([memory('a'), Promise.resolve(memory('b'))], { onProblem });
  await store.saveMark?.({ seal: 'shamir', shares: 2, threshold: 2 });
  expect([await store.loadMark?.(), await store.loadChecks?.()]).toEqual([undefined, []]);
  expect(onProblem).not.toHaveBeenCalled();
});

describe('the key generation record that keyStores loads from or saves to its stores', () => {
  const mark = { seal: 'shamir', shares: 2, threshold: 2 };
  const [first, second] = ['1-0', '2-0'].map(generation => ({ ...mark, generation }));
  const [pending, otherPending] = ['x', 'y'].map(pendingRekey => ({ ...mark, pendingRekey }));

  it.each([
    ['includes a key generation ID that only one of the stores has recorded', [mark, first], first],
    ['is undefined if two stores have different key generation IDs', [mark, first, second], undefined],
    ['includes a pending rekey ID that only one of the stores has recorded', [pending, mark], pending],
    ['is undefined if the stores belong to different pending rekeys', [pending, otherPending], undefined],
  ])('%s', async (_, marks, expected) => {
    const stores = marks.map((one, at) => ({ ...memory(`s${at}`), loadMark: async () => one }));
    expect(await keyStores(stores).loadMark?.()).toEqual(expected);
  });

  it.each(['keys', 'recovery_keys'])(
    'is saved only in stores that hold the "%s" that load() returned and have no key generation ID yet',
    async field => {
      const content = { [field]: ['aa'.repeat(33)] };
      const codeOf = (byte: number) => async () => [await shareCheck(new Uint8Array(33).fill(byte))];
      const init = { secret_shares: 2, secret_threshold: 2 };
      const marked: string[] = [];
      const stores = Object.entries({
        file: { content },
        envelopes: { init, loadChecks: codeOf(0xaa) },
        'other envelopes': { init, loadChecks: codeOf(0xbb) },
        'marked file': { content, loadMark: async () => first },
        empty: {},
        'also empty': {},
      }).map(([name, more]) => ({ ...memory(name), ...more, saveMark: async () => void marked.push(name) }));
      const store = keyStores(stores, { atLeast: 1, onProblem() {} });
      await store.load();
      await store.saveMark?.(mark);
      expect(marked.sort()).toEqual(['envelopes', 'file']);
    },
  );
});

import { expect, it } from 'vitest';
import { askShares, type ShareQuestion } from '../../../../src/seal/stores/ask-shares.ts';
import type { KeyStore } from '../../../../src/seal/stores/key-store.ts';
import { shareCheck } from '../../../../src/seal/stores/share-check.ts';
import { storedShares } from '../../../../src/seal/stores/stored-shares.ts';
import { parseShare } from '../../../../src/shamir/share-text.ts';

const share = (x: number): string => `${'5a'.repeat(32)}0${x}`;

it('askShares prompts the holders in order, prompts again after invalid input, and returns to a skipped holder last', async () => {
  const questions: ShareQuestion[] = [];
  const inputs = [share(1), '', 'no share', share(3), share(2)];
  const ask = async (question: ShareQuestion): Promise<string | undefined> => {
    questions.push(question);
    return inputs.shift();
  };
  const taken: string[] = [];
  for await (const held of askShares({ threshold: 2, holders: ['a', 'b', 'c'], ask })) {
    taken.push(held.holder);
    expect(`${held.share}`).toBe('[secret]');
  }
  expect(taken).toEqual(['a', 'c', 'b']);
  expect(questions.map(({ holder }) => holder)).toEqual(['a', 'b', 'c', 'c', 'b']);
  expect(questions.map(({ missing }) => missing)).toEqual([2, 1, 1, 1, 0]);
  expect(questions.map(({ problem }) => problem !== undefined)).toEqual([false, false, false, true, false]);
  expect(questions[4]?.answered).toEqual(['a', 'c']);
  expect(JSON.stringify(questions)).not.toMatch(/5a5a|no share/);
});

it('askShares detects the share of another holder or cluster by its checksum', async () => {
  const other = `${'77'.repeat(32)}01`;
  const checks = {
    a: await shareCheck(parseShare(share(1))),
    b: await shareCheck(parseShare(share(2))),
  };
  const inputs = [share(2), other, share(1).slice(2), share(1), share(2)];
  const problems: (string | undefined)[] = [];
  const ask = async ({ problem }: ShareQuestion): Promise<string | undefined> => {
    problems.push(problem);
    return inputs.shift();
  };
  const taken: string[] = [];
  for await (const { holder } of askShares({ threshold: 2, holders: ['a', 'b'], checks, ask }))
    taken.push(holder);
  expect(taken).toEqual(['a', 'b']);
  expect(problems).toEqual([
    undefined,
    'a: this is the share of b',
    expect.stringContaining(
      'a: this is not the share that a was given. It is mistyped, from another cluster',
    ),
    expect.stringContaining('a: has 32 bytes'),
    undefined,
  ]);
});

it('askShares finishes when its "ask" callback returns undefined', async () => {
  const taken = [];
  for await (const held of askShares({ threshold: 2, ask: async () => undefined })) taken.push(held);
  expect(taken).toEqual([]);
});

it('storedShares loads the store only when a share is needed, and throws if it is empty', async () => {
  let loads = 0;
  const load = async () => {
    loads++;
    return { keys: [share(1), share(2)] };
  };
  const store: KeyStore = { name: 'keys.json', prepare: async () => {}, save: async () => {}, load };
  const shares = storedShares(store);
  expect(loads).toBe(0);
  const first = await shares.next();
  expect(first.value).toMatchObject({ holder: 'keys.json keys[0]' });
  const empty = storedShares({ ...store, load: async () => undefined });
  await expect(empty.next()).rejects.toThrow(
    'keys.json: has no key shares that can be read; it is missing or empty, or only the holders can decrypt them',
  );
});

it('askShares prompts again if a holder whose share checksum is known enters text that is not a share', async () => {
  const checks = { a: await shareCheck(parseShare(share(1))) };
  const ask = async ({ problem }: ShareQuestion) => (problem === undefined ? '???' : share(1));
  expect((await askShares({ threshold: 2, holders: ['a'], checks, ask }).next()).value).toMatchObject({
    holder: 'a',
  });
});

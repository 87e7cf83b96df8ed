import { createHash } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { findWorkingShares } from '../../../src/seal/shares/find-working-shares.ts';
import { ShareIntake } from '../../../src/seal/shares/share-intake.ts';
import type { KeyShare } from '../../../src/seal/shares/share-source.ts';
import { formatShare } from '../../../src/shamir/share-text.ts';
import { split } from '../../../src/shamir/split.ts';

const shares = split(new Uint8Array(32).fill(9), { shares: 5, threshold: 3 }).map(share =>
  formatShare(share, 'hex'),
);
const [one = '', two = ''] = shares;

it.each<[what: string, share: string, threshold: number, problem: RegExp]>([
  ['a truncated share', two.slice(0, 40), 3, /^Ben: has 20 bytes where Anna has 33/],
  ['a share with a missing digit', two.slice(1), 3, /^Ben: has 65 hex digits, an odd number/],
  ['the share of another holder', one, 3, /^Ben: is the same share as Anna; each counts once$/],
  [
    'a share with the x coordinate of another',
    `${two.slice(0, 64)}${one.slice(64)}`,
    3,
    /^Ben: has the x coordinate of Anna/,
  ],
  ['text that is not a share', 'correct horse battery staple', 3, /^Ben: /],
])('ShareIntake rejects %s and names its holder', (_what, share, threshold, problem) => {
  const given: KeyShare[] = [
    { holder: 'Anna', share: one },
    { holder: 'Ben', share },
  ];
  let message = '';
  try {
    new ShareIntake(given, { threshold, where: 'test' });
  } catch (error) {
    message = (error as Error).message;
  }
  expect(message).toMatch(problem);
  expect(message).not.toContain(share.slice(0, 16));
});

it('ShareIntake rejects an unsplit key if the threshold is 3, and a Shamir share if the threshold is 1', () => {
  const take = (share: string, threshold: number) => () =>
    new ShareIntake([{ holder: 'Anna', share }], { threshold, where: 'test' });
  expect(take('5a'.repeat(32), 3)).toThrow(
    /^Anna: has 32 bytes: it is truncated, or the key of a cluster with a single/,
  );
  expect(take(one, 1)).toThrow(/^Anna: is one of several shares, and this cluster has a single one/);
  expect(take(one, 1)).toThrow('After a forced restore, restart the node first');
  expect(take('5a'.repeat(32), 1)).not.toThrow();
});

it('ShareIntake overwrites the shares in memory when it is closed', async () => {
  const intake = new ShareIntake(shares, { threshold: 3, where: 'test' });
  const bytes = intake.taken.map(share => share.bytes);
  await intake.close();
  expect(bytes).toHaveLength(5);
  expect(bytes.every(share => share.every(byte => byte === 0))).toBe(true);
});

it('ShareIntake rethrows an unexpected error of the share source instead of reporting a mistyped share', async () => {
  async function* source() {
    yield {
      holder: 'Anna',
      get share(): string {
        throw new RangeError('a bug');
      },
    };
  }
  await expect(new ShareIntake(source(), { threshold: 3, where: 'test' }).next()).rejects.toThrow(RangeError);
});

it('findWorkingShares gives up after 300 rejected combinations of shares', async () => {
  const unrelated = Array.from(
    { length: 14 },
    (_, at) => `${createHash('sha256').update(`${at}`).digest('hex')}${at + 10}`,
  );
  const attempt = vi.fn(async () => 'refused' as const);
  const found = await findWorkingShares(
    new ShareIntake(unrelated, { threshold: 3, where: 'test' }),
    3,
    attempt,
  );
  expect(found).toEqual({ ofAnotherKey: false });
  expect(attempt).toHaveBeenCalledTimes(300);
});

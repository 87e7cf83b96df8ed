// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../src/testing/index.ts';
import { flavors } from './server-under-test.ts';
import { trials } from './trials.ts';

interface SealStatus {
  readonly sealed: boolean;
  readonly progress: number;
}

/** Shares and threshold, some of the shares in any order, and a share of another server. */
const ceremonies = fc
  .integer({ min: 2, max: 8 })
  .chain(shares => fc.record({ shares: fc.constant(shares), threshold: fc.integer({ min: 2, max: shares }) }))
  .chain(({ shares, threshold }) =>
    fc.record({
      shares: fc.constant(shares),
      threshold: fc.constant(threshold),
      order: fc.shuffledSubarray(
        Array.from({ length: shares }, (_, index) => index),
        { minLength: threshold, maxLength: threshold },
      ),
      foreignAt: fc.nat({ max: threshold - 1 }),
      seed: fc.nat(),
    }),
  );

describe.each(flavors)('a fake %s', flavor => {
  it('unseals with any threshold of shares, and not with fewer or with a share of another server', async () => {
    await fc.assert(
      fc.property(ceremonies, async ({ shares, threshold, order, foreignAt, seed }) => {
        const vault = createFakeVault({ flavor, state: 'uninitialized', seed });
        const send = async (path: string, body: unknown): Promise<unknown> => {
          const response = await vault.fetch(`/v1/sys/${path}`, {
            method: 'PUT',
            body: JSON.stringify(body),
          });
          return await response.json();
        };
        const init = { secret_shares: shares, secret_threshold: threshold };
        const { keys } = (await send('init', init)) as { readonly keys: readonly string[] };
        const chosen = order.map(index => keys[index] as string);
        const foreign = createFakeVault({ flavor, state: 'sealed', seed: seed + 1, shares, threshold }).keys;

        const spoilt = chosen.map((key, at) => (at === foreignAt ? (foreign.unseal[0] as string) : key));
        for (const key of spoilt) await send('unseal', { key });
        expect(vault.sealed).toBe(true);
        await send('unseal', { reset: true });

        for (const [at, key] of chosen.slice(0, -1).entries()) {
          const status = (await send('unseal', { key })) as SealStatus;
          expect(status).toMatchObject({ sealed: true, progress: at + 1 });
          // A share that was already submitted counts once.
          expect(await send('unseal', { key })).toMatchObject({ sealed: true, progress: at + 1 });
        }
        expect(await send('unseal', { key: chosen.at(-1) })).toMatchObject({ sealed: false, progress: 0 });
      }),
      { numRuns: trials(40) },
    );
  }, 60_000);
});

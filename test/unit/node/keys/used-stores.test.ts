import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { type RekeyPlan, rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { holderFiles } from '../../../../src/node/keys/holder-files.ts';
import { keyFile } from '../../../../src/node/keys/key-file.ts';
import type { KeyStore } from '../../../../src/seal/stores/key-store.ts';
import { keyStores } from '../../../../src/seal/stores/key-stores.ts';
import { failure } from '../../../support/failure.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { openCluster } from '../../seal/open-cluster.ts';

// One test groups a key file with envelopes.
allowWarnings(/current has key shares in plaintext/);

const holders = [
  { name: 'Alice', age: 'age1ffnu458dfkhrunv3x9cjrtmhq5dhdj3x5yj23y87tmxfr7l7ne2s0f3tws' },
  { name: 'Bob', age: 'age12zu3jnlclnfmg3hjuxsylvaxejln42mrlg5wexu7tyddddd68ass67mhsk' },
];

function site() {
  const folder = mkdtempSync(join(tmpdir(), 'used-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const { vault, keys } = openCluster();
  return {
    file: (name: string) => keyFile(join(folder, name)),
    envelopes: (name: string) =>
      holderFiles(join(folder, name), holders, { threshold: 2, rootTokenTo: 'nobody' }),
    /** Uses the cluster's first shares, unless the plan has others. */
    async rekey(keyStore: KeyStore, plan: Partial<RekeyPlan> = {}) {
      const created: string[] = [];
      async function* decrypted(): AsyncGenerator<string> {
        yield* created;
      }
      const report = await rekeyCluster(vault, {
        backup: false,
        secret_shares: 2,
        secret_threshold: 2,
        shares: keys,
        keyStore,
        newShares: decrypted(),
        onKeys: fresh => void created.push(...(fresh.keys ?? [])),
        ...plan,
      });
      return { ...report, created };
    },
  };
}

it('rekeyCluster throws SHARES_REJECTED if a later rekey has invalidated both the "shares" option and the shares in the key store', async () => {
  const { file, rekey } = site();
  const plan = { secret_shares: 5, secret_threshold: 3 };
  const { created } = await rekey(await file('a'), plan);
  const last = await rekey(await file('b'), { ...plan, shares: created });
  expect((await failure(rekey(await file('a'), plan))).code).toBe('SHARES_REJECTED');
  expect((await rekey(await file('a'), { ...plan, shares: last.created })).valid).toBe('old');
});

it('rekeyCluster throws if "newShares" are the current shares of the cluster but the holderFiles store has those of a cancelled rekey', async () => {
  const { envelopes, rekey } = site();
  await failure(rekey(envelopes('cancelled'), { onKeys: () => Promise.reject(new Error('no printer')) }));
  const { created: newShares } = await rekey(envelopes('valid'));
  expect((await failure(rekey(envelopes('cancelled'), { newShares }))).message).toContain(
    'are not the shares in',
  );
  expect((await envelopes('cancelled').loadMark?.())?.generation).toBeUndefined();
  expect((await rekey(envelopes('valid'), { newShares })).valid).toBe('new');
});

it('rekeyCluster throws NOT_CONVERGED if a holderFiles store has no share checksums and its key generation ID is from an earlier rekey', async () => {
  const { envelopes, rekey } = site();
  const { created } = await rekey(envelopes('a'));
  const { created: newShares } = await rekey(envelopes('b'), { shares: created });
  const unchecked = { ...envelopes('a'), loadChecks: async () => [] };
  expect((await failure(rekey(unchecked, { newShares }))).code).toBe('NOT_CONVERGED');
  const finished = { ...envelopes('b'), loadChecks: async () => [] };
  expect((await rekey(finished, { newShares })).valid).toBe('new');
});

it('rekeyCluster writes no key generation ID to a holderFiles store of a cancelled rekey that has no share checksums to compare', async () => {
  const { envelopes, rekey } = site();
  await failure(rekey(envelopes('cancelled'), { newShares: [] }));
  const { created: newShares } = await rekey(envelopes('valid'));
  const unchecked = { ...envelopes('cancelled'), loadChecks: async () => [] };
  expect((await failure(rekey(unchecked, { newShares }))).message).toContain('rehearseShares');
  expect((await envelopes('cancelled').loadMark?.())?.generation).toBeUndefined();
});

it('rekeyCluster does not write the current key generation ID to outdated holderFiles stores that are grouped with a keyFile that has the current shares', async () => {
  const { file, envelopes, rekey } = site();
  const { created: shares, mark } = await rekey(envelopes('old'));
  await failure(rekey(envelopes('cancelled'), { shares, newShares: [] }));
  const current = await rekey(keyStores([file('current'), envelopes('new')]), { shares });
  await rekey(keyStores([file('current'), envelopes('old'), envelopes('cancelled')]), { shares });
  expect(await envelopes('new').loadMark?.()).toEqual(current.mark);
  expect((await envelopes('cancelled').loadMark?.())?.generation).toBeUndefined();
  expect(await envelopes('old').loadMark?.()).toEqual(mark);
});

it('rekeyCluster with compromised: true rejects a key store that already holds the current shares', async () => {
  const { file, rekey } = site();
  await rekey(await file('a'));
  expect((await failure(rekey(await file('a'), { compromised: true }))).message).toContain(
    'has the current shares',
  );
});

it('rekeyCluster needs "newShares" for holderFiles, also beside another store, but not to examine a used one', async () => {
  const { file, envelopes, rekey } = site();
  const newShares = undefined;
  for (const keyStore of [envelopes('a'), keyStores([file('copy'), envelopes('a')])])
    expect(await failure(rekey(keyStore, { newShares }))).toMatchObject({ where: 'newShares' });
  await failure(rekey(envelopes('a'), { newShares: [] }));
  expect((await rekey(envelopes('a'), { newShares })).valid).toBe('old');
});

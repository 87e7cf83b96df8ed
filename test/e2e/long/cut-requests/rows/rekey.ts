import { join } from 'node:path';
import { expect } from 'vitest';
import { isVaultError } from '../../../../../src/core/errors.ts';
import { type RekeyReport, rehearseShares, rekeyCluster } from '../../../../../src/lifecycle/index.ts';
import { keyFile } from '../../../../../src/node/index.ts';
import type { CuttableCluster } from '../cuttable-cluster.ts';
import { describeWrites, readRecords, writtenSince } from '../evidence.ts';
import { bringBack, expectHealthy } from '../expect-healthy.ts';
import { type Cell, type Row, type Settled, settle, timeoutMs } from '../row.ts';
import { startWriter } from '../start-writer.ts';

export const shamirRekey: Row = {
  request: 'the verification of a rekey with Shamir',
  cluster: {},
  // The fifth write, of the seal's configuration, has the same bytes as before.
  run: cell =>
    cutRekey(cell, 2, {
      'stored root key': /^core\/hsm\/barrier-unseal-keys$/,
      keyring: /^core\/keyring$/,
      'root key copy': /^core\/(root-key|master)$/,
      'unseal key copy': /^core\/shamir-kek$/,
    }),
};

export const recoveryRekey: Row = {
  request: 'the verification of a rekey with auto-unseal, to a higher threshold',
  cluster: { seal: 'auto' },
  run: cell =>
    cutRekey(cell, 3, { 'recovery key': /^core\/recovery-key$/, threshold: /^core\/recovery-config$/ }),
};

async function cutRekey(
  cell: Cell,
  threshold: number,
  writes: Readonly<Record<string, RegExp>>,
): Promise<void> {
  const { cluster, aim, note } = cell;
  await using writer = await startWriter(cluster);
  const before = await readRecords(cluster);
  const cut = cluster.cut({ ...aim, request: /^(PUT|POST) .*\/verify$/, nth: threshold });
  const keyStore = await keyFile(join(cluster.servers.folder, 'new-keys.json'));
  const plan = {
    backup: false as const,
    shares: cluster.shares,
    secret_shares: 3,
    secret_threshold: threshold,
    keyStore,
  };
  const rekey = (): Promise<Settled<RekeyReport>> =>
    settle(cell, rekeyCluster(cluster.client(cut), plan, { timeoutMs }), ({ valid }) => `valid: ${valid}`);
  let outcome = await rekey();
  await cut.over();
  note(`the last share got ${cut.outcome}`);
  // A procedure that sends the shares again repeats the writes, so this shows only what is left when it has ended.
  note(describeWrites(writtenSince(before, await readRecords(cluster)), writes));
  const stored = await keyStore.load();
  const sets = {
    old: cluster.shares,
    new: (stored?.recovery_keys?.length ? stored.recovery_keys : stored?.keys) ?? [],
  };
  cluster.servers.hide(...sets.new);

  /** Checks what the outcome and the store claim, and returns the set that is called valid. */
  async function verifiedClaim({
    value,
    error,
  }: Settled<RekeyReport>): Promise<readonly string[] | undefined> {
    if ((await keyStore.loadMark?.())?.cancelled)
      expect(await passesRehearsal(cluster, sets.old), 'the store calls the rekey cancelled').toBe(true);
    if (error !== undefined && !/old (key )?shares (are|stay|remain) (still )?valid/i.test(error.message)) {
      expect(error.code).toBe('NOT_CONVERGED');
      expect(error.message).toMatch(/keep both/i);
      expect(error.message).toMatch(/restart no node/i);
      expect(error.message).toContain('recovery-steps.md#a-rekey-stopped-halfway');
      return undefined;
    }
    const valid = value?.valid ?? 'old';
    expect(await passesRehearsal(cluster, sets[valid]), `the ${valid} shares are called valid`).toBe(true);
    return sets[valid];
  }

  let shares = await verifiedClaim(outcome);
  if (shares === undefined) {
    outcome = await rekey();
    shares = await verifiedClaim(outcome);
  }
  // The manual's repairs have their own tests.
  if (shares !== undefined) {
    if (cut.killed !== undefined) expect(await bringBack(cut.killed, shares, sets.old)).toBe(true);
    await expectHealthy(cluster, shares);
  }
  await writer.expectNothingLost();
}

function passesRehearsal(cluster: CuttableCluster, shares: readonly string[]): Promise<boolean> {
  return rehearseShares(cluster.client(), shares).then(
    ({ proven }) => proven.length === shares.length,
    (error: unknown) => {
      if (isVaultError(error, 'SHARES_REJECTED') || isVaultError(error, 'INVALID_INPUT')) return false;
      throw error;
    },
  );
}

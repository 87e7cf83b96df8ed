import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { restoreDrill } from '../../../src/lifecycle/index.ts';
import { verifySnapshot } from '../../../src/raft/archive/index.ts';
import { combine, diagnose, parseShare } from '../../../src/shamir/index.ts';
import { runProgram } from '../../interop/libraries/manual-reader.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { createFakeCluster } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { enableKv, snapshotOf } from './snapshot-reader/random-tree.ts';

/** Runs a program of the manual, and returns the expression `keep`. `given` also replaces its imports. */
function run(page: string, words: string, keep: string, given: Record<string, unknown>): Promise<unknown> {
  return runProgram(page, words, { given, keep, edits: [[/^import .*/gm, '']] });
}

async function backedUpCluster(seed = 1) {
  const { vault, token, shares } = unsealedCluster({ seed, nodes: 1 }, { shares: 5, threshold: 3 });
  await enableKv(vault, 'secret', 2);
  await vault.kv('secret').write('app', { greeting: 'hello' });
  return { token, shares, source: await snapshotOf(vault) };
}

it('the programs of docs/backup.md verify a snapshot, and match it with its key shares', async () => {
  const { shares, source } = await backedUpCluster();
  const given = { verifySnapshot, combine, parseShare, shares, source, createReadStream: () => source };
  expect(await run('backup', 'createReadStream', 'verdict.ok', given)).toBe(true);
  expect(await run('backup', 'unsealKey', 'verdict.sealedSums', given)).toBe('opened');
});

it('the programs of docs/backup.md fail for a truncated snapshot, and for the shares of another cluster', async () => {
  const [{ source }, { shares }] = [await backedUpCluster(), await backedUpCluster(2)];
  const createReadStream = () => source.subarray(0, 200);
  const given = { verifySnapshot, combine, parseShare, shares, source, createReadStream };
  await expect(run('backup', 'createReadStream', '', given)).rejects.toThrow('damaged');
  await expect(run('backup', 'unsealKey', '', given)).rejects.toThrow('not proven');
});

it('the drill of docs/backup.md restores a snapshot and reads its canary', { tags: 'heavy' }, async () => {
  const { token, shares, source } = await backedUpCluster();
  const fake = createFakeCluster({ nodes: 1, timing: { restoreMs: 0 } });
  const sandbox = new VaultClient({
    address: fake.node('node1').url,
    transport: fake.transport,
    clock: movingClock(fake),
  });
  const servers = { sandbox, restart: async () => fake.restart('node1'), stop: async () => {} };
  const given = { ...servers, restoreDrill, fileSource: () => source, token, shares };
  expect(await run('backup', 'restoreDrill', 'report.steps.map(({ step }) => step)', given)).toContain(
    'canary',
  );
});

it("the program of docs/shamir.md finds another cluster's share", async () => {
  const [own, other] = [await backedUpCluster(), await backedUpCluster(2)];
  const given = { diagnose, parseShare, shares: own.shares.with(1, other.shares[0]!), holders: [] };
  expect(await run('shamir', 'diagnose', '{ status, bad }', given)).toMatchObject({
    status: 'unique',
    bad: [{ index: 1 }],
  });
});

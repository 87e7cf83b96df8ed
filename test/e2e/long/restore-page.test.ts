import type { ChildProcess } from 'node:child_process';
import { copyFileSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { VaultClient } from '../../../src/client.ts';
import { rehearseShares, takeBackup } from '../../../src/lifecycle/index.ts';
import { backupFolder } from '../../../src/node/index.ts';
import { type RestoreProgram, restorePageIn } from '../../package/examples/run-restore-page.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { restartCommand } from '../../support/restart-command.ts';
import { type HardenedCluster, startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

interface Run {
  readonly cluster: HardenedCluster;
  readonly cwd: string;
  readonly input: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Runs one of the page's programs, and returns its output. */
async function run(
  name: RestoreProgram,
  { cluster, cwd, input, env }: Run,
  ...args: string[]
): Promise<string> {
  await using restarts = await restartCommand(id => cluster.node(id).restart());
  const program = restorePageIn(cwd, name, {
    addresses: cluster.vault.nodes,
    ca: cluster.caPem,
    restartUrl: restarts.url,
  });
  const { code, out, err } = await program.run(args, { input, env });
  expect(code, err).toBe(0);
  console.info(out);
  return out;
}

/** Expects three voters, each of which serves the value and then a new write. */
async function expectServed(vault: VaultClient, word: string): Promise<void> {
  const { servers } = await vault.raft.configuration();
  expect(servers.map(({ voter }) => voter)).toEqual([true, true, true]);
  const readAll = () =>
    Promise.all(vault.nodes.map(async node => (await vault.withNode(node).read('kv/app'))?.data));
  await expect.poll(readAll, { timeout: 10_000 }).toEqual(Array(3).fill({ word }));
  await vault.write('kv/app', { word: 'later' });
  await expect.poll(readAll, { timeout: 10_000 }).toEqual(Array(3).fill({ word: 'later' }));
}

describeOnServers('the programs of docs/restore.md', flavor => {
  it.each(['shamir', 'transit'])(
    'roll back, recover from the loss of every disk, and fill a copy, with a %s seal',
    { timeout: 900_000, retry: 0 },
    async seal => {
      await using kms = seal === 'transit' ? await startTransitSeal(flavor) : undefined;
      const start = () => startHardenedCluster(flavor, kms && { env: kms.env, config: { seal: kms.seal } });
      const plan = kms && { init: { recovery_shares: 5, recovery_threshold: 3 } };
      await using cluster = await start();
      const { keys, recovery_keys, root_token: token } = await cluster.bootstrap(plan);
      const vault = cluster.vault.withToken(token);
      const cwd = cluster.folder;
      const store = backupFolder(join(cwd, 'backups'));
      const input = kms ? '' : `${keys.slice(0, 3).join('\n')}\n`;
      await vault.sys.mounts.enable('kv', { type: 'kv' });
      await vault.write('kv/app', { word: 'good' });
      const night = await takeBackup(vault, store);
      await vault.write('kv/app', { word: 'damaged' });
      await takeBackup(vault, store);

      const production = { cluster, cwd, input, env: { VAULT_TOKEN: token } };
      expect(await run('rollback recipe', production)).toContain(night.takenAt);
      expect(await run('rollback recipe', production, night.snapshot)).toMatch(/^To undo, .*\n$/);
      await expectServed(vault, 'good');

      await vault.write('kv/app', { word: 'newest' });
      const newest = await takeBackup(vault, store);
      copyFileSync(join(cwd, 'backups', newest.snapshot), join(cwd, 'raft.snap'));
      for (const node of cluster.nodes) {
        await node.kill();
        rmSync(node.dataDir, { recursive: true });
        mkdirSync(node.dataDir);
      }
      for (const node of cluster.nodes) await node.start();
      await run('every disk is lost', { ...production, env: {} });
      await expectServed(vault, 'newest');
      expect((await rehearseShares(vault, (recovery_keys ?? keys).slice(0, 3))).proven).toHaveLength(3);

      // A stopped cluster is as unreachable for the copy as a firewall can make it.
      for (const node of cluster.nodes) await node.kill();
      await using staging = await start();
      expect(await run('staging recipe', { cluster: staging, cwd, input, env: {} })).toContain(
        newest.snapshot,
      );
      await expectServed(staging.vault.withToken(token), 'newest');
    },
  );

  it('a rerun after Ctrl-C names the undo of the first run', { timeout: 600_000, retry: 0 }, async () => {
    await using cluster = await startHardenedCluster(flavor);
    const { keys, root_token: token } = await cluster.bootstrap();
    const vault = cluster.vault.withToken(token);
    const cwd = cluster.folder;
    await vault.sys.mounts.enable('kv', { type: 'kv' });
    await vault.write('kv/app', { word: 'last night' });
    const { snapshot } = await takeBackup(vault, backupFolder(join(cwd, 'backups')));
    await vault.write('kv/app', { word: 'today' });
    const production = {
      cluster,
      cwd,
      input: `${keys.slice(0, 3).join('\n')}\n`,
      env: { VAULT_TOKEN: token },
    };

    let child: ChildProcess | undefined;
    await using ctrlC = await restartCommand(() => child?.kill('SIGINT'));
    const program = restorePageIn(cwd, 'rollback recipe', {
      addresses: vault.nodes,
      ca: cluster.caPem,
      restartUrl: ctrlC.url,
    });
    const first = await program.run([snapshot], { ...production, onStart: started => (child = started) });
    expect(first.code, first.err).toBe('SIGINT');

    const rerun = await run('rollback recipe', production, snapshot);
    await expectServed(vault, 'last night');
    await run('rollback recipe', production, /To undo, restore (\S+)/.exec(rerun)![1]!);
    await expectServed(vault, 'today');
  });
});

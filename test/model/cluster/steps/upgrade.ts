import { ask, leaderVersion } from '../ask.ts';
import { type Life, law, wasTold } from '../model.ts';
import { startStopped } from '../operator.ts';
import { type Kill, kills, reportOf, runScript, runToEnd } from '../script.ts';
import { type Step, step } from '../step.ts';
import { noteBackup } from './backups.ts';

/** Upgrades where the site has a newer version, and restarts every node otherwise. */
async function upgrade(life: Life, kill: Kill | undefined): Promise<void> {
  const { site, product, valid, seal } = life;
  const version = await leaderVersion(life);
  const to = site.versions.newest === version ? undefined : site.versions.newest;
  const restarted = new Set<string>();
  const restart = async ({ id }: { readonly id: string }): Promise<void> => {
    restarted.add(id);
    site.install('newest');
    await site.terminate(id);
    await site.start(id, seal);
  };
  const plan = { to, restart, shares: valid.shares };
  if (life.stopped !== undefined) {
    await runScript(life, ({ vault, store }) => product.upgradeCluster(vault, { ...plan, backup: store }));
    law(
      4,
      restarted.size === 0 && wasTold(life, /does not respond/),
      'an upgrade begins while a member is down',
    );
    await startStopped(life);
  }
  const { backup } = reportOf(
    await runToEnd(
      life,
      ({ vault, store }, again) =>
        product.upgradeCluster(vault, { ...plan, backup: store }, { ...again, pauseMs: 0 }),
      kill,
    ),
  );
  for (const id of life.members) {
    const now = await ask(life, id, 'sys/seal-status');
    law(
      4,
      restarted.has(id) && now.sealed === false && now.version === (to ?? version),
      `the upgrade left ${id} behind`,
    );
  }
  law(
    2,
    backup !== undefined && backup.version === version,
    'an upgrade leaves no backup of the old version',
  );
  await noteBackup(life, backup);
  life.release = 'newest';
  if (to !== undefined) life.met('newer version');
}

export const upgradeSteps: readonly Step[] = [
  step('upgrade', { choices: { kill: kills(200) }, run: (life, { kill }) => upgrade(life, kill) }),
];

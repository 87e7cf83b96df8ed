import { invariant, type Model, wasReported } from '../model.ts';
import { startStopped } from '../operator.ts';
import { leaderVersion, request } from '../requests.ts';
import { type Kill, kills, reportOf, runScript, runToEnd } from '../script.ts';
import { type Step, step } from '../step.ts';
import { noteBackup } from './backups.ts';

/** Upgrades where the site has a newer version, and restarts every node otherwise. */
async function upgrade(model: Model, kill: Kill | undefined): Promise<void> {
  const { site, product, valid, seal } = model;
  const version = await leaderVersion(model);
  const to = site.versions.newest === version ? undefined : site.versions.newest;
  const restarted = new Set<string>();
  const restart = async ({ id }: { readonly id: string }): Promise<void> => {
    restarted.add(id);
    site.install('newest');
    await site.terminate(id);
    await site.start(id, seal);
  };
  const plan = { to, restart, shares: valid.shares };
  if (model.stopped !== undefined) {
    await runScript(model, ({ vault, store }) => product.upgradeCluster(vault, { ...plan, backup: store }));
    invariant(
      4,
      restarted.size === 0 && wasReported(model, /does not respond/),
      'an upgrade begins while a member is down',
    );
    await startStopped(model);
  }
  const { backup } = reportOf(
    await runToEnd(
      model,
      ({ vault, store }, again) =>
        product.upgradeCluster(vault, { ...plan, backup: store }, { ...again, pauseMs: 0 }),
      kill,
    ),
  );
  for (const id of model.members) {
    const now = await request(model, id, 'sys/seal-status');
    invariant(
      4,
      restarted.has(id) && now.sealed === false && now.version === (to ?? version),
      `the upgrade left ${id} behind`,
    );
  }
  invariant(
    2,
    backup !== undefined && backup.version === version,
    'an upgrade leaves no backup of the old version',
  );
  await noteBackup(model, backup);
  model.release = 'newest';
  if (to !== undefined) model.met('newer version');
}

export const upgradeSteps: readonly Step[] = [
  step('upgrade', {
    isProcedure: true,
    choices: { kill: kills(200) },
    run: (model, { kill }) => upgrade(model, kill),
  }),
];

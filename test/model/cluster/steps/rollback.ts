/** The rollbacks of docs/upgrade.md. */
import * as fc from 'fast-check';
import { manifestName } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { bytesOf } from '../../../unit/node/bucket/s3-stand-in.ts';
import { type Backup, invariant, type Model, running, wasReported } from '../model.ts';
import { logIn, restartAndUnseal, startStopped } from '../operator.ts';
import { caughtUp, leader, request, typeShares } from '../requests.ts';
import { reportOf, runScript, runToEnd } from '../script.ts';
import { type Step, step } from '../step.ts';
import { noteBackup, noteRestored } from './backups.ts';
import { changeMembers, restartJoined, sharesToJoin } from './nodes.ts';

const hasNotLed = /has not led, so no data is lost/;

function hasTwoVersions({ site: { versions } }: Model): boolean {
  return versions.first !== versions.newest;
}

function lastOldBackup({ backups, site }: Model): Backup | undefined {
  return backups.findLast(({ version }) => version === site.versions.first);
}

/** The new version does not start on one node. Returns the nodes that were stopped, in their order. */
async function failUpgrade(model: Model, failsAt: number): Promise<readonly string[]> {
  const { site, product, valid, seal } = model;
  const stored = await model.store.list();
  const touched: string[] = [];
  const restart = async ({ id }: { readonly id: string }): Promise<void> => {
    site.install('newest');
    await site.terminate(id);
    if (touched.push(id) > failsAt) throw new Error('the service does not start');
    await site.start(id, seal);
  };
  const plan = { to: site.versions.newest, restart, shares: valid.shares };
  const ending = await runScript(model, ({ vault, store }) =>
    product.upgradeCluster(vault, { ...plan, backup: store }, { pauseMs: 0 }),
  );
  invariant(
    4,
    'code' in ending && wasReported(model, /the service does not start/),
    'an upgrade does not name its failure',
  );
  model.stopped = touched.at(-1);
  const name = (await model.store.list()).find(one => one.endsWith('.snap') && !stored.includes(one));
  invariant(2, name !== undefined, 'a failed upgrade leaves no backup');
  invariant(
    4,
    wasReported(model, hasNotLed) || wasReported(model, new RegExp(`restore ${name} by force`)),
    'a failed upgrade names no rollback',
  );
  const manifest = JSON.parse(Buffer.from(await bytesOf(model.store.read(manifestName(name)))).toString());
  await noteBackup(model, { ...manifest, snapshot: name });
  return touched;
}

/** Returns false if it has to stop, because the new version may have led meanwhile. */
async function rollBackInPlace(model: Model, touched: readonly string[]): Promise<boolean> {
  const { site, product, valid } = model;
  site.install('first');
  await startStopped(model);
  for (const id of touched.slice(0, -1)) {
    const plan = { to: site.versions.newest, restart() {}, shares: valid.shares };
    const { nextSteps } = reportOf(
      await runToEnd(model, ({ vault, store }) =>
        product.upgradeCluster(vault, { ...plan, backup: store }, { planOnly: true }),
      ),
    );
    if (!hasNotLed.test(String(nextSteps))) return false;
    await site.terminate(id);
    await restartAndUnseal(model, [id]);
    await caughtUp(model, running(model));
  }
  model.met('rollback in place');
  return true;
}

/** Restores the backup on one empty server of the old version, and joins the others. */
async function rollBackByRestore(model: Model, backup: Backup): Promise<void> {
  model.met('rollback by restore');
  const { site, product } = model;
  const [first = '', ...others] = model.members;
  await Promise.all(model.members.map(site.wipe));
  site.install('first');
  Object.assign(model, {
    members: [first],
    stopped: undefined,
    neededByStopped: [],
    stoppedNeedsRestart: false,
    release: 'first',
    seal: backup.seal,
    valid: backup.set,
  } satisfies Partial<Model>);
  await initializeEmpty(model, first);
  reportOf(
    await runToEnd(model, ({ vault, store }) =>
      product.restoreSnapshot(vault, () => store.read(backup.name), { force: true }),
    ),
  );
  noteRestored(model, backup);
  await restartAndUnseal(model, [first]);
  await logIn(model);
  for (const joins of others)
    await changeMembers(model, { joins }, ({ vault, node }) =>
      product.addNode(vault, node(joins), sharesToJoin(model)),
    );
  for (const id of others) await restartJoined(model, id);
}

/** Creates a cluster of one node, whose keys are needed only until the restore. */
async function initializeEmpty(model: Model, id: string): Promise<void> {
  await model.site.start(id, model.seal);
  const scheme =
    model.seal === 'shamir'
      ? { secret_shares: 1, secret_threshold: 1 }
      : { recovery_shares: 1, recovery_threshold: 1 };
  const { root_token, keys = [] } = await request(model, id, 'sys/init', scheme);
  if (root_token === undefined) throw new Error(`${id} was not initialized`);
  model.token = root_token;
  if (model.seal === 'shamir') await typeShares(model, id, keys);
  await leader(model);
}

async function checkOldVersion(model: Model): Promise<void> {
  for (const id of model.members) {
    const { version } = await request(model, id, 'sys/seal-status');
    invariant(4, version === model.site.versions.first, `the rollback left ${id} behind`);
  }
}

export const rollbackSteps: readonly Step[] = [
  step('failed upgrade', {
    isProcedure: true,
    choices: { at: fc.constantFrom('last standby', 'leader') },
    when: model => hasTwoVersions(model) && model.release === 'first',
    async run(model, { at }) {
      await startStopped(model);
      const touched = await failUpgrade(model, model.members.length - (at === 'leader' ? 1 : 2));
      const isBack = wasReported(model, hasNotLed) && (await rollBackInPlace(model, touched));
      if (!isBack) await rollBackByRestore(model, lastOldBackup(model) as Backup);
      await checkOldVersion(model);
    },
  }),

  step('roll back an upgrade', {
    isProcedure: true,
    choices: {},
    when: model => hasTwoVersions(model) && model.release === 'newest' && lastOldBackup(model) !== undefined,
    async run(model) {
      await rollBackByRestore(model, lastOldBackup(model) as Backup);
      await checkOldVersion(model);
    },
  }),
];

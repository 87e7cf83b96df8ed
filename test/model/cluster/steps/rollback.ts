/** The rollbacks of docs/upgrade.md. */
import fc from 'fast-check';
import { manifestName } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import { bytesOf } from '../../../unit/node/bucket/s3-stand-in.ts';
import { ask, caughtUp, leader, typeShares } from '../ask.ts';
import { type Backup, type Life, law, running, wasTold } from '../model.ts';
import { logIn, restartAndUnseal, startStopped } from '../operator.ts';
import { reportOf, runScript, runToEnd } from '../script.ts';
import { type Step, step } from '../step.ts';
import { noteBackup, noteRestored } from './backups.ts';
import { changeMembers, restartJoined, sharesToJoin } from './nodes.ts';

const hasNotLed = /has not led, so no data is lost/;

function hasTwoVersions({ site: { versions } }: Life): boolean {
  return versions.first !== versions.newest;
}

function lastOldBackup({ backups, site }: Life): Backup | undefined {
  return backups.findLast(({ version }) => version === site.versions.first);
}

/** The new version does not start on one node. Returns the nodes that were stopped, in their order. */
async function failUpgrade(life: Life, failsAt: number): Promise<readonly string[]> {
  const { site, product, valid, seal } = life;
  const stored = await life.store.list();
  const touched: string[] = [];
  const restart = async ({ id }: { readonly id: string }): Promise<void> => {
    site.install('newest');
    await site.terminate(id);
    if (touched.push(id) > failsAt) throw new Error('the service does not start');
    await site.start(id, seal);
  };
  const plan = { to: site.versions.newest, restart, shares: valid.shares };
  const ending = await runScript(life, ({ vault, store }) =>
    product.upgradeCluster(vault, { ...plan, backup: store }, { pauseMs: 0 }),
  );
  law(
    4,
    'code' in ending && wasTold(life, /the service does not start/),
    'an upgrade does not name its failure',
  );
  life.stopped = touched.at(-1);
  const name = (await life.store.list()).find(one => one.endsWith('.snap') && !stored.includes(one));
  law(2, name !== undefined, 'a failed upgrade leaves no backup');
  law(
    4,
    wasTold(life, hasNotLed) || wasTold(life, new RegExp(`restore ${name} by force`)),
    'a failed upgrade names no rollback',
  );
  const manifest = JSON.parse(Buffer.from(await bytesOf(life.store.read(manifestName(name)))).toString());
  await noteBackup(life, { ...manifest, snapshot: name });
  return touched;
}

/** Returns false if it has to stop, because the new version may have led meanwhile. */
async function rollBackInPlace(life: Life, touched: readonly string[]): Promise<boolean> {
  const { site, product, valid } = life;
  site.install('first');
  await startStopped(life);
  for (const id of touched.slice(0, -1)) {
    const plan = { to: site.versions.newest, restart() {}, shares: valid.shares };
    const { nextSteps } = reportOf(
      await runToEnd(life, ({ vault, store }) =>
        product.upgradeCluster(vault, { ...plan, backup: store }, { planOnly: true }),
      ),
    );
    if (!hasNotLed.test(String(nextSteps))) return false;
    await site.terminate(id);
    await restartAndUnseal(life, [id]);
    await caughtUp(life, running(life));
  }
  life.met('rollback in place');
  return true;
}

/** This is "Every disk is lost" of docs/recovery.md, on the old version. */
async function rollBackByRestore(life: Life, backup: Backup): Promise<void> {
  life.met('rollback by restore');
  const { site, product } = life;
  const [first = '', ...others] = life.members;
  await Promise.all(life.members.map(site.wipe));
  site.install('first');
  Object.assign(life, {
    members: [first],
    stopped: undefined,
    neededByStopped: [],
    stoppedNeedsRestart: false,
    release: 'first',
    seal: backup.seal,
    valid: backup.set,
  } satisfies Partial<Life>);
  await initializeEmpty(life, first);
  reportOf(
    await runToEnd(life, ({ vault, store }) =>
      product.restoreSnapshot(vault, () => store.read(backup.name), { force: true }),
    ),
  );
  noteRestored(life, backup);
  await restartAndUnseal(life, [first]);
  await logIn(life);
  for (const joins of others)
    await changeMembers(life, { joins }, ({ vault, node }) =>
      product.addNode(vault, node(joins), sharesToJoin(life)),
    );
  for (const id of others) await restartJoined(life, id);
}

/** Creates a cluster of one node, whose keys are needed only until the restore. */
async function initializeEmpty(life: Life, id: string): Promise<void> {
  await life.site.start(id, life.seal);
  const scheme =
    life.seal === 'shamir'
      ? { secret_shares: 1, secret_threshold: 1 }
      : { recovery_shares: 1, recovery_threshold: 1 };
  const { root_token, keys = [] } = await ask(life, id, 'sys/init', scheme);
  if (root_token === undefined) throw new Error(`${id} was not initialized`);
  life.token = root_token;
  if (life.seal === 'shamir') await typeShares(life, id, keys);
  await leader(life);
}

async function checkOldVersion(life: Life): Promise<void> {
  for (const id of life.members) {
    const { version } = await ask(life, id, 'sys/seal-status');
    law(4, version === life.site.versions.first, `the rollback left ${id} behind`);
  }
}

export const rollbackSteps: readonly Step[] = [
  step('failed upgrade', {
    choices: { at: fc.constantFrom('last standby', 'leader') },
    when: life => hasTwoVersions(life) && life.release === 'first',
    async run(life, { at }) {
      await startStopped(life);
      const touched = await failUpgrade(life, life.members.length - (at === 'leader' ? 1 : 2));
      const isBack = wasTold(life, hasNotLed) && (await rollBackInPlace(life, touched));
      if (!isBack) await rollBackByRestore(life, lastOldBackup(life) as Backup);
      await checkOldVersion(life);
    },
  }),

  step('roll back an upgrade', {
    choices: {},
    when: life => hasTwoVersions(life) && life.release === 'newest' && lastOldBackup(life) !== undefined,
    async run(life) {
      await rollBackByRestore(life, lastOldBackup(life) as Backup);
      await checkOldVersion(life);
    },
  }),
];

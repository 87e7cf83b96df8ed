import * as fc from 'fast-check';
import type { Backup, Model } from '../model.ts';
import { createNamespace, rotateNamespaceKeyring } from '../namespace.ts';
import { forgetStopped, logIn, startStopped } from '../operator.ts';
import { rotateRaftTlsKey } from '../rotate-raft-tls.ts';
import { kills } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';
import { backUp } from './backups.ts';
import { firstBootstrap } from './bootstrap.ts';
import { runsNewest } from './joins.ts';
import { stopMember } from './nodes.ts';
import { type Restore, restoreBackup } from './restore.ts';

/** In this order, the history that CI plays on real servers draws no `restart`, which would take too long. */
const given = fc.noBias(
  fc.constantFrom<Restore['given']>(undefined, 'restart', undefined, 'restart', undefined, 'shares'),
);

/** The backups of data that a restore has replaced. */
function undone({ backups, lineage }: Model): readonly Backup[] {
  return backups.filter(({ name }) => !lineage.includes(name));
}

async function newBackup(model: Model): Promise<Backup> {
  await backUp(model);
  return model.backups.at(-1) as Backup;
}

/** The other cluster is bootstrapped on the same machines and with the same seal, and then takes the place of the first. */
export async function restoreIntoAnotherCluster(model: Model, how?: Restore): Promise<void> {
  const backup = await newBackup(model);
  const { emergency } = model.logins;
  await Promise.all(model.members.map(model.site.wipe));
  forgetStopped(model);
  model.valid = await firstBootstrap(model);
  model.namespaceShare = undefined;
  model.logins['emergency'] = emergency;
  model.messages = [];
  await logIn(model);
  await restoreBackup(model, backup, { ...how, rejectOtherCluster: false });
}

/** @param down - Picks a member that misses the restore. */
export async function restoreAcrossTlsRotation(
  model: Model,
  down: number | undefined,
  how?: Restore,
): Promise<void> {
  // A rotation is completed only while every member is up.
  await startStopped(model);
  const backup = await newBackup(model);
  await rotateRaftTlsKey(model);
  if (down !== undefined) await stopMember(model, down);
  await restoreBackup(model, backup, how);
}

async function restoreNamespace(model: Model, how?: Restore): Promise<void> {
  if (model.namespaceShare === undefined) await createNamespace(model);
  const backup = await newBackup(model);
  await rotateNamespaceKeyring(model);
  await restoreBackup(model, backup, how);
}

export const restoreSteps: readonly Step[] = [
  step('restore', {
    weight: 3,
    isProcedure: true,
    choices: { which: anyOne, backUpFirst: fc.boolean(), given, kill: kills(30) },
    when: model => model.backups.length > 0,
    async run(model, { which, backUpFirst, ...how }) {
      const backup = pick(model.backups, which);
      if (backUpFirst) await backUp(model);
      await restoreBackup(model, backup, how);
    },
  }),

  step('undo a restore', {
    isProcedure: true,
    choices: { given, kill: kills(30) },
    when: model => undone(model).length > 0,
    run: (model, how) => restoreBackup(model, undone(model).at(-1) as Backup, how),
  }),

  step('restore into another cluster', {
    isProcedure: true,
    choices: { given },
    run: restoreIntoAnotherCluster,
  }),

  step('restore while a node is down', {
    isProcedure: true,
    choices: { which: anyOne, down: anyOne, given },
    when: model => model.backups.length > 0,
    async run(model, { which, down, ...how }) {
      if (model.stopped === undefined) await stopMember(model, down);
      await restoreBackup(model, pick(model.backups, which), how);
    },
  }),

  step('restore across a raft TLS rotation', {
    isProcedure: true,
    choices: { down: fc.option(anyOne, { nil: undefined, freq: 2 }), given },
    run: (model, { down, ...how }) => restoreAcrossTlsRotation(model, down, how),
  }),

  step('restore a namespace with its own seal', {
    isProcedure: true,
    choices: { force: fc.boolean(), given },
    when: model => model.site.isOpenBao && runsNewest(model),
    run: restoreNamespace,
  }),
];

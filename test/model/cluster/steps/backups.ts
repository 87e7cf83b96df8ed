import fc from 'fast-check';
import type { BackupManifest } from '../../../../src/lifecycle/index.ts';
import { ask, askLeader, caughtUp, keyringTerm } from '../ask.ts';
import { lockMs } from '../backup-storage.ts';
import { destroyUnneeded, noteGeneration, replaceValid } from '../custody.ts';
import { type Backup, invariant, type Model, running, wasTold } from '../model.ts';
import { changeTeam, logIn, restartAndUnseal, startStopped, unseal, writeSecret } from '../operator.ts';
import { type Kill, kills, reportOf, runScript, runToEnd } from '../script.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

export async function backUp(model: Model, kill?: Kill): Promise<void> {
  const ending = await runToEnd(model, ({ vault, store }) => model.product.takeBackup(vault, store), kill);
  await noteBackup(model, reportOf(ending));
}

/** Writes a backup into the diary. A killed script may have finished one too, which the operator finds in the list. */
export async function noteBackup(model: Model, reported: BackupManifest): Promise<void> {
  const { product, store, valid: set, seal, secret, team, logins } = model;
  const term = await keyringTerm(model);
  const listed = wasTold(model, /another run/) ? (await product.listBackups(store)).backups : [];
  for (const { snapshot: name, takenAt, mark, version } of [
    ...listed.filter(one => one.snapshot !== reported.snapshot),
    reported,
  ]) {
    if (model.backups.some(backup => backup.name === name)) continue;
    const takenMs = Date.parse(takenAt);
    const lineage = [...model.lineage, name];
    model.lineage = lineage;
    model.backups = [
      ...model.backups,
      {
        name,
        takenMs,
        generation: mark?.generation,
        set,
        seal,
        secret,
        team,
        version,
        term,
        lineage,
        admin: logins['admin'],
      },
    ];
  }
  await writeSecret(model, `after ${reported.snapshot}`);
  await changeTeam(model);
}

/** The cluster has the data of this backup now. */
export function noteRestored(model: Model, { secret, team, lineage, admin }: Backup): void {
  Object.assign(model, { secret, team, lineage, wasRestored: true });
  model.logins['admin'] = admin;
}

function lockedBackups({ birth, backups, site }: Model): readonly Backup[] {
  return birth.shelf === 'locked bucket'
    ? backups.filter(({ takenMs }) => site.clock.nowMs() < takenMs + lockMs)
    : [];
}

interface Restore {
  readonly force?: boolean;
  /** Whether the script gets the shares, with which it reloads the standbys of OpenBao itself. */
  readonly withShares?: boolean;
  readonly kill?: Kill | undefined;
}

function runRestore(model: Model, { name }: Backup, { force = false, withShares, kill }: Restore) {
  const options = { force, shares: withShares ? model.valid.shares : undefined };
  return runScript(
    model,
    ({ vault, store }) => model.product.restoreSnapshot(vault, () => store.read(name), options),
    // The shares are rehearsed first, and a restore cannot take over the rekey that a killed rehearsal leaves open.
    withShares ? undefined : kill,
  );
}

async function restore(model: Model, backup: Backup, how: Restore): Promise<void> {
  const { force = false } = how;
  const ending = await runRestore(model, backup, how);
  if ('killed' in ending || ('code' in ending && wasTold(model, /run this again/))) {
    model.met('killed' in ending ? 'killed restore' : 'unsteady cluster');
    return await afterInterruption(model, backup, force);
  }
  if ('code' in ending && !force && wasTold(model, /"force"/))
    return await restore(model, backup, { ...how, force: true });
  const { shares, nodes, leader } = reportOf(ending);
  noteGeneration(model.valid, shares?.previousMark);
  if (wasTold(model, /shares (of the snapshot's time|that the snapshot's cluster had)/))
    replaceValid(model, backup.set);
  noteGeneration(model.valid, shares?.mark);
  if (wasTold(model, new RegExp(`configure the seal "${backup.seal}"`))) model.seal = backup.seal;
  if (model.stopped && wasTold(model, new RegExp(`${model.site.address(model.stopped)} .*restart it`)))
    model.stoppedNeedsRestart = true;
  const having = (wanted: string): string[] =>
    nodes.filter(({ state }) => state === wanted).map(({ address }) => address);
  // A leader that loses an election in the middle of a restore seals itself, although the others have the snapshot.
  if (having('sealed').includes(leader) && having('applied').length > 0) model.met('unsteady cluster');
  else if (shares?.valid === 'same' && having('sealed').length > 0) model.met('restore seals the nodes');
  if (wasTold(model, /^unseal .* with the same key shares/)) {
    for (const id of running(model))
      invariant(1, await unseal(model, id, model.valid), 'the same shares do not unseal a node');
    const missed = running(model).filter(id =>
      wasTold(model, new RegExp(`^${model.site.address(id)} .*restart it`)),
    );
    for (const id of missed) {
      await caughtUp(model, [id]);
      await restartAndUnseal(model, [id]);
    }
    return;
  }
  const named = (id: string): boolean =>
    nodes.some(
      ({ address, state, stale }) => address === model.site.address(id) && (state === 'sealed' || stale),
    );
  await restartAndUnseal(
    model,
    running(model).filter(id => wasTold(model, /restart every node/) || named(id)),
  );
}

/** Nothing was reported, so this is "A restore was interrupted" of docs/recovery.md. */
async function afterInterruption(model: Model, backup: Backup, force: boolean): Promise<void> {
  await model.site.pass(10_000);
  const statuses = await Promise.all(running(model).map(id => ask(model, id, 'sys/seal-status')));
  const hasOldData = async (): Promise<boolean> =>
    (await askLeader(model, 'secret/app')).data?.value === model.secret;
  const serves = statuses.every(({ sealed }) => sealed === false);
  if (serves && (await hasOldData())) return await restore(model, backup, { force });
  if (model.stopped) model.neededByStopped = [...model.neededByStopped, model.valid];
  model.valid = backup.set;
  model.seal = backup.seal;
  await restartAndUnseal(model, running(model));
  if (await hasOldData()) await restore(model, backup, { force });
}

async function restoreAndNote(model: Model, backup: Backup, how: Restore): Promise<void> {
  const { first, newest } = model.site.versions;
  if (first !== newest && backup.version === newest && model.release === 'first') {
    model.met('restore rejects a newer version');
    const ending = await runRestore(model, backup, { force: true });
    return invariant(
      4,
      'code' in ending && wasTold(model, /"allowVersionMismatch"/),
      'an old version gets the data of a newer one',
    );
  }
  model.met(model.lineage.includes(backup.name) ? 'restore backwards' : 'restore forwards');
  if (backup.term !== (await keyringTerm(model))) model.met('restore across a rotation');
  if (backup.set !== model.valid) model.met('restore across a rekey');
  if (backup.seal !== model.seal) {
    model.met('restore across a migration');
    await startStopped(model);
  }
  await writeSecret(model, 'before the restore');
  if (how.withShares) {
    model.token = model.lastingToken;
    if ((await askLeader(model, 'auth/token/lookup-self')).status !== 200) await logIn(model);
  }
  await restore(model, backup, how);
  noteRestored(model, backup);
}

/** The backups of data that a restore has replaced. */
function undone({ backups, lineage }: Model): readonly Backup[] {
  return backups.filter(({ name }) => !lineage.includes(name));
}

export const backupSteps: readonly Step[] = [
  step('back up', { choices: { kill: kills(24) }, run: (model, { kill }) => backUp(model, kill) }),

  step('prune', {
    choices: { last: fc.integer({ min: 1, max: 3 }), monthly: fc.nat(2) },
    when: model => model.backups.length > 1,
    async run(model, keep) {
      const removed = await model.product.pruneBackups(model.store, keep, {
        nowMs: model.site.clock.nowMs(),
      });
      invariant(
        4,
        !model.backups.slice(-keep.last).some(({ name }) => removed.includes(name)),
        'one of the newest backups was pruned',
      );
      invariant(
        4,
        !lockedBackups(model).some(({ name }) => removed.includes(name)),
        'a locked backup was pruned',
      );
      model.backups = model.backups.filter(({ name }) => !removed.includes(name));
      destroyUnneeded(model);
    },
  }),

  step('somebody empties the locked bucket', {
    choices: {},
    when: model => lockedBackups(model).length > 0,
    async run({ store, shelf }) {
      for (const name of await store.list()) await shelf.deleteByHand(name);
    },
  }),

  step('restore', {
    weight: 3,
    choices: { which: anyOne, backUpFirst: fc.boolean(), withShares: fc.boolean(), kill: kills(30) },
    when: model => model.backups.length > 0,
    async run(model, { which, backUpFirst, ...how }) {
      const backup = pick(model.backups, which);
      if (backUpFirst) await backUp(model);
      await restoreAndNote(model, backup, how);
    },
  }),

  step('undo a restore', {
    choices: { withShares: fc.boolean(), kill: kills(30) },
    when: model => undone(model).length > 0,
    run: (model, how) => restoreAndNote(model, undone(model).at(-1) as Backup, how),
  }),
];

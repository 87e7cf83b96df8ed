import fc from 'fast-check';
import type { BackupManifest } from '../../../../src/lifecycle/index.ts';
import { ask, askLeader, caughtUp, keyringTerm } from '../ask.ts';
import { destroyUnneeded, noteGeneration, replaceValid } from '../custody.ts';
import { type Backup, type Life, law, running, wasTold } from '../model.ts';
import { changeTeam, logIn, restartAndUnseal, startStopped, unseal, writeSecret } from '../operator.ts';
import { type Kill, kills, reportOf, runScript, runToEnd } from '../script.ts';
import { lockMs } from '../shelf.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

export async function backUp(life: Life, kill?: Kill): Promise<void> {
  const ending = await runToEnd(life, ({ vault, store }) => life.product.takeBackup(vault, store), kill);
  await noteBackup(life, reportOf(ending));
}

/** Writes a backup into the diary. A killed script may have finished one too, which the operator finds in the list. */
export async function noteBackup(life: Life, reported: BackupManifest): Promise<void> {
  const { product, store, valid: set, seal, secret, team, logins } = life;
  const term = await keyringTerm(life);
  const listed = wasTold(life, /another run/) ? (await product.listBackups(store)).backups : [];
  for (const { snapshot: name, takenAt, mark, version } of [
    ...listed.filter(one => one.snapshot !== reported.snapshot),
    reported,
  ]) {
    if (life.backups.some(backup => backup.name === name)) continue;
    const takenMs = Date.parse(takenAt);
    const lineage = [...life.lineage, name];
    life.lineage = lineage;
    life.backups = [
      ...life.backups,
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
  await writeSecret(life, `after ${reported.snapshot}`);
  await changeTeam(life);
}

/** The cluster has the data of this backup now. */
export function noteRestored(life: Life, { secret, team, lineage, admin }: Backup): void {
  Object.assign(life, { secret, team, lineage, wasRestored: true });
  life.logins['admin'] = admin;
}

function lockedBackups({ birth, backups, site }: Life): readonly Backup[] {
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

function runRestore(life: Life, { name }: Backup, { force = false, withShares, kill }: Restore) {
  const options = { force, shares: withShares ? life.valid.shares : undefined };
  return runScript(
    life,
    ({ vault, store }) => life.product.restoreSnapshot(vault, () => store.read(name), options),
    // The shares are rehearsed first, and a restore cannot take over the rekey that a killed rehearsal leaves open.
    withShares ? undefined : kill,
  );
}

async function restore(life: Life, backup: Backup, how: Restore): Promise<void> {
  const { force = false } = how;
  const ending = await runRestore(life, backup, how);
  if ('killed' in ending || ('code' in ending && wasTold(life, /run this again/))) {
    life.met('killed' in ending ? 'killed restore' : 'unsteady cluster');
    return await afterInterruption(life, backup, force);
  }
  if ('code' in ending && !force && wasTold(life, /"force"/))
    return await restore(life, backup, { ...how, force: true });
  const { shares, nodes, leader } = reportOf(ending);
  noteGeneration(life.valid, shares?.previousMark);
  if (wasTold(life, /shares (of the snapshot's time|that the snapshot's cluster had)/))
    replaceValid(life, backup.set);
  noteGeneration(life.valid, shares?.mark);
  if (wasTold(life, new RegExp(`configure the seal "${backup.seal}"`))) life.seal = backup.seal;
  if (life.stopped && wasTold(life, new RegExp(`${life.site.address(life.stopped)} .*restart it`)))
    life.stoppedNeedsRestart = true;
  const having = (wanted: string): string[] =>
    nodes.filter(({ state }) => state === wanted).map(({ address }) => address);
  // A leader that loses an election in the middle of a restore seals itself, although the others have the snapshot.
  if (having('sealed').includes(leader) && having('applied').length > 0) life.met('unsteady cluster');
  else if (shares?.valid === 'same' && having('sealed').length > 0) life.met('restore seals the nodes');
  if (wasTold(life, /^unseal .* with the same key shares/)) {
    for (const id of running(life))
      law(1, await unseal(life, id, life.valid), 'the same shares do not unseal a node');
    const missed = running(life).filter(id =>
      wasTold(life, new RegExp(`^${life.site.address(id)} .*restart it`)),
    );
    for (const id of missed) {
      await caughtUp(life, [id]);
      await restartAndUnseal(life, [id]);
    }
    return;
  }
  const named = (id: string): boolean =>
    nodes.some(
      ({ address, state, stale }) => address === life.site.address(id) && (state === 'sealed' || stale),
    );
  await restartAndUnseal(
    life,
    running(life).filter(id => wasTold(life, /restart every node/) || named(id)),
  );
}

/** Nothing was reported, so this is "A restore was interrupted" of docs/recovery.md. */
async function afterInterruption(life: Life, backup: Backup, force: boolean): Promise<void> {
  await life.site.pass(10_000);
  const statuses = await Promise.all(running(life).map(id => ask(life, id, 'sys/seal-status')));
  const hasOldData = async (): Promise<boolean> =>
    (await askLeader(life, 'secret/app')).data?.value === life.secret;
  const serves = statuses.every(({ sealed }) => sealed === false);
  if (serves && (await hasOldData())) return await restore(life, backup, { force });
  if (life.stopped) life.neededByStopped = [...life.neededByStopped, life.valid];
  life.valid = backup.set;
  life.seal = backup.seal;
  await restartAndUnseal(life, running(life));
  if (await hasOldData()) await restore(life, backup, { force });
}

async function restoreAndNote(life: Life, backup: Backup, how: Restore): Promise<void> {
  const { first, newest } = life.site.versions;
  if (first !== newest && backup.version === newest && life.release === 'first') {
    life.met('restore rejects a newer version');
    const ending = await runRestore(life, backup, { force: true });
    return law(
      4,
      'code' in ending && wasTold(life, /"allowVersionMismatch"/),
      'an old version gets the data of a newer one',
    );
  }
  life.met(life.lineage.includes(backup.name) ? 'restore backwards' : 'restore forwards');
  if (backup.term !== (await keyringTerm(life))) life.met('restore across a rotation');
  if (backup.set !== life.valid) life.met('restore across a rekey');
  if (backup.seal !== life.seal) {
    life.met('restore across a migration');
    await startStopped(life);
  }
  await writeSecret(life, 'before the restore');
  if (how.withShares) {
    life.token = life.lastingToken;
    if ((await askLeader(life, 'auth/token/lookup-self')).status !== 200) await logIn(life);
  }
  await restore(life, backup, how);
  noteRestored(life, backup);
}

/** The backups of data that a restore has replaced. */
function undone({ backups, lineage }: Life): readonly Backup[] {
  return backups.filter(({ name }) => !lineage.includes(name));
}

export const backupSteps: readonly Step[] = [
  step('back up', { choices: { kill: kills(24) }, run: (life, { kill }) => backUp(life, kill) }),

  step('prune', {
    choices: { last: fc.integer({ min: 1, max: 3 }), monthly: fc.nat(2) },
    when: life => life.backups.length > 1,
    async run(life, keep) {
      const removed = await life.product.pruneBackups(life.store, keep, { nowMs: life.site.clock.nowMs() });
      law(
        4,
        !life.backups.slice(-keep.last).some(({ name }) => removed.includes(name)),
        'one of the newest backups was pruned',
      );
      law(4, !lockedBackups(life).some(({ name }) => removed.includes(name)), 'a locked backup was pruned');
      life.backups = life.backups.filter(({ name }) => !removed.includes(name));
      destroyUnneeded(life);
    },
  }),

  step('somebody empties the locked bucket', {
    choices: {},
    when: life => lockedBackups(life).length > 0,
    async run({ store, shelf }) {
      for (const name of await store.list()) await shelf.deleteByHand(name);
    },
  }),

  step('restore', {
    weight: 3,
    choices: { which: anyOne, backUpFirst: fc.boolean(), withShares: fc.boolean(), kill: kills(30) },
    when: life => life.backups.length > 0,
    async run(life, { which, backUpFirst, ...how }) {
      const backup = pick(life.backups, which);
      if (backUpFirst) await backUp(life);
      await restoreAndNote(life, backup, how);
    },
  }),

  step('undo a restore', {
    choices: { withShares: fc.boolean(), kill: kills(30) },
    when: life => undone(life).length > 0,
    run: (life, how) => restoreAndNote(life, undone(life).at(-1) as Backup, how),
  }),
];

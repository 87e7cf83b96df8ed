import * as fc from 'fast-check';
import type { BackupManifest } from '../../../../src/lifecycle/index.ts';
import { lockMs } from '../backup-storage.ts';
import { destroyUnneeded } from '../custody.ts';
import { type Backup, invariant, type Model, wasReported } from '../model.ts';
import { changeTeam, writeSecret } from '../operator.ts';
import { keyringTerm } from '../requests.ts';
import { type Kill, kills, reportOf, runToEnd } from '../script.ts';
import { type Step, step } from '../step.ts';

export async function backUp(model: Model, kill?: Kill): Promise<void> {
  const ending = await runToEnd(model, ({ vault, store }) => model.product.takeBackup(vault, store), kill);
  await noteBackup(model, reportOf(ending));
}

/** Records a backup in the model. A killed script may have finished one too, which the operator finds in the list. */
export async function noteBackup(model: Model, reported: BackupManifest): Promise<void> {
  const { product, store, valid: set, seal, secret, team, namespaceShare, logins } = model;
  const term = await keyringTerm(model);
  const listed = wasReported(model, /another run/) ? (await product.listBackups(store)).backups : [];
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
        namespaceShare,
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
export function noteRestored(model: Model, { secret, team, namespaceShare, lineage, admin }: Backup): void {
  Object.assign(model, { secret, team, namespaceShare, lineage, wasRestored: true });
  model.logins['admin'] = admin;
}

function lockedBackups({ birth, backups, site }: Model): readonly Backup[] {
  return birth.shelf === 'locked bucket'
    ? backups.filter(({ takenMs }) => site.clock.nowMs() < takenMs + lockMs)
    : [];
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
];

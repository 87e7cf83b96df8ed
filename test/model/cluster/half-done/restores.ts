import * as fc from 'fast-check';
import type { RestoreReport } from '../../../../src/lifecycle/index.ts';
import { running } from '../model.ts';
import { request } from '../requests.ts';
import { type Kill, runScript } from '../script.ts';
import { anyOne, pick } from '../step.ts';
import { logInAndWrite, restart, start, unseal } from './by-hand.ts';
import { type Backup, type Ledger, sharesOf } from './ledger.ts';
import { killsOf, type Operation, operation, patience } from './operation.ts';

export async function backUp(ledger: Ledger): Promise<undefined> {
  const { model, valid: sets, writes } = ledger;
  const ending = await runScript(model, ({ vault, store }) => model.product.takeBackup(vault, store));
  if (!('report' in ending)) return;
  const { snapshot: name, mark } = ending.report;
  ledger.backups.push({ name, sets, writes, seal: mark?.seal as Backup['seal'] });
}

interface Restore {
  readonly given: 'shares' | 'restart' | undefined;
  readonly force?: boolean;
  readonly allowDowntime?: boolean;
  readonly kill?: Kill | undefined;
}

/** Returns whether the restore has ended with a report or a refusal. Otherwise it may have been applied. */
async function restore(ledger: Ledger, backup: Backup, how: Restore): Promise<boolean> {
  const { model } = ledger;
  const { given, force, allowDowntime, kill } = how;
  const options = {
    ...patience,
    force,
    ...(given === 'shares' && { shares: sharesOf(ledger) }),
    ...(given === 'restart' && {
      shares: backup.sets[0]?.shares,
      allowDowntime,
      restart: ({ id }: { readonly id: string }) => start(ledger, id),
    }),
  };
  // A new leader deletes the records of earlier ones a moment later. Until then they look like those of a restore.
  await model.site.pass(2000);
  const ending = await runScript(
    model,
    ({ vault, store }) => model.product.restoreSnapshot(vault, () => store.read(backup.name), options),
    kill,
  );
  if ('report' in ending) {
    ledger.undone = [...ledger.undone, ...ledger.writes].filter(path => !backup.writes.includes(path));
    ledger.writes = backup.writes;
    ledger.valid = backup.sets;
    await followReport(ledger, backup, ending.report);
    return true;
  }
  const error = 'code' in ending ? (model.messages.at(-1) ?? '') : '';
  if (/seal migration is pending/.test(error)) model.met('restore refused');
  else if (!force && /set "force"/.test(error)) return await restore(ledger, backup, { ...how, force: true });
  else if (given && /without "restart"/.test(error))
    return await restore(ledger, backup, { ...how, given: undefined });
  else if (!allowDowntime && /"allowDowntime"/.test(error))
    return await restore(ledger, backup, { ...how, allowDowntime: true });
  if (
    /nothing was (changed|restored)/i.test(error) ||
    ('code' in ending && ending.code === 'RESTORE_NOT_APPLIED')
  )
    return true;
  ledger.writes = ledger.writes.filter(path => backup.writes.includes(path));
  ledger.undone = ledger.undone.filter(path => !backup.writes.includes(path));
  ledger.valid = [...new Set([...ledger.valid, ...backup.sets])];
  await model.site.pass(10_000);
  return false;
}

function configure({ model, configs }: Ledger, { seal }: Backup): void {
  model.seal = seal;
  for (const id of model.members) configs.set(id, { seal });
}

async function restartRunning(ledger: Ledger): Promise<void> {
  const ids = running(ledger.model);
  await Promise.all(ids.map(ledger.model.site.stop));
  for (const id of ids) await start(ledger, id);
  for (const id of ids) await unseal(ledger, id);
}

/** A restart would hide the key that a node holds, so only those that the report names are restarted. */
async function followReport(
  ledger: Ledger,
  backup: Backup,
  { nextSteps, nodes }: RestoreReport,
): Promise<void> {
  const { model } = ledger;
  const advice = nextSteps.join('\n');
  if (advice.includes(`configure the seal "${backup.seal}"`)) configure(ledger, backup);
  if (/restart every node/.test(advice)) await restartRunning(ledger);
  for (const id of model.members) {
    const address = model.site.address(id);
    const node = nodes.find(one => one.address === address);
    if (new RegExp(`^${address} .*empty data directory`, 'm').test(advice)) ledger.toReplace.add(id);
    if (id === model.stopped || /restart every node/.test(advice)) continue;
    if (node?.state === 'sealed' || node?.stale || new RegExp(`^${address} .*restart it`, 'm').test(advice))
      await restart(ledger, id);
  }
}

/** Follows "A restore was interrupted" in docs/reference/recovery-steps.md. */
async function finishRestore(ledger: Ledger, backup: Backup, isByHand: boolean): Promise<void> {
  const { model } = ledger;
  const statuses = await Promise.all(running(model).map(id => request(model, id, 'sys/seal-status')));
  if (statuses.every(({ status }) => status === 500)) configure(ledger, backup);
  if (statuses.some(({ sealed }) => sealed !== false)) await restartRunning(ledger);
  if (model.stopped !== undefined) ledger.toReplace.add(model.stopped);
  await logInAndWrite(ledger);
  await restore(ledger, backup, { given: isByHand ? undefined : 'restart', allowDowntime: true });
  await restartRunning(ledger);
}

export const restores: readonly Operation[] = [
  operation('back up', { choices: {}, run: backUp }),

  operation('restore', {
    weight: 5,
    choices: {
      which: anyOne,
      given: fc.constantFrom<Restore['given']>(undefined, undefined, 'restart', 'shares'),
      kill: killsOf(50),
    },
    async run(ledger, { which, given, kill }, stops) {
      const backup = pick(ledger.backups, which);
      const later = given === 'restart' ? { ...kill, atRequest: kill.atRequest * 4 } : kill;
      const hasEnded = await restore(ledger, backup, { given, kill: stops ? later : undefined });
      return hasEnded ? undefined : isByHand => finishRestore(ledger, backup, isByHand);
    },
  }),
];

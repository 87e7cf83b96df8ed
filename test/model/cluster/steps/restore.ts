/** How the operator restores a backup, and follows the report. */
import type { RestoreReport } from '../../../../src/lifecycle/index.ts';
import { noteGeneration, replaceValid } from '../custody.ts';
import { type Backup, invariant, type Model, running, wasReported } from '../model.ts';
import { isNamespaceSealed, sealNamespace, unsealNamespace } from '../namespace.ts';
import { logIn, restartAndUnseal, startStopped, unseal, writeSecret } from '../operator.ts';
import { caughtUp, keyringTerm, request, requestLeader } from '../requests.ts';
import { type Kill, reportOf, runScript } from '../script.ts';
import { noteRestored } from './backups.ts';
import { rebuild } from './joins.ts';

export interface Restore {
  readonly force?: boolean;
  readonly allowDowntime?: boolean;
  readonly rejectOtherCluster?: false;
  /** With the shares, the script reloads the standbys of OpenBao itself. With `restart`, it gets the backup's shares too. */
  readonly given?: 'shares' | 'restart' | undefined;
  readonly kill?: Kill | undefined;
}

export async function restoreBackup(model: Model, backup: Backup, how: Restore = {}): Promise<void> {
  const { first, newest } = model.site.versions;
  if (first !== newest && backup.version === newest && model.release === 'first') {
    model.met('restore rejects a newer version');
    const ending = await runRestore(model, backup, { force: true });
    return invariant(
      4,
      'code' in ending && wasReported(model, /"allowVersionMismatch"/),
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
  // A new leader deletes the records of earlier ones a moment later. Until then they look like those of a restore.
  await model.site.pass(2000);
  if (how.given === 'shares') {
    model.token = model.lastingToken;
    if ((await requestLeader(model, 'auth/token/lookup-self')).status !== 200) await logIn(model);
  }
  await restore(model, backup, how);
}

function runRestore(
  model: Model,
  { name, set }: Backup,
  { force = false, rejectOtherCluster, allowDowntime, given, kill }: Restore,
) {
  const restart = async ({ id }: { readonly id: string }): Promise<void> => {
    await model.site.terminate(id);
    await model.site.start(id, model.seal);
  };
  const options = {
    force,
    rejectOtherCluster,
    ...(given === 'shares' && { shares: model.valid.shares }),
    ...(given === 'restart' && { shares: set.shares, restart, allowDowntime }),
  };
  // The restarts take several times as many requests as the restore.
  const later = kill && given === 'restart' ? { ...kill, atRequest: kill.atRequest * 6 } : kill;
  return runScript(
    model,
    ({ vault, store }) => model.product.restoreSnapshot(vault, () => store.read(name), options),
    // The shares are rehearsed first, and a restore cannot take over the rekey that a killed rehearsal leaves open.
    given === 'shares' ? undefined : later,
  );
}

async function restore(model: Model, backup: Backup, how: Restore): Promise<void> {
  const { force = false } = how;
  const ending = await runRestore(model, backup, how);
  if ('killed' in ending || ('code' in ending && wasReported(model, /run this again/))) {
    model.met('killed' in ending ? 'killed restore' : 'unsteady cluster');
    return await afterInterruption(model, backup, force);
  }
  const error = 'code' in ending ? (model.messages.at(-1) ?? '') : '';
  if (/seal that namespace/.test(error) && !(await isNamespaceSealed(model))) {
    model.met('namespace sealed before a restore');
    await sealNamespace(model);
    return await restore(model, backup, how);
  }
  if (!force && /"force"/.test(error)) return await restore(model, backup, { ...how, force: true });
  if (backup.seal !== model.seal && /without "restart"/.test(error))
    return await restore(model, backup, { ...how, given: undefined });
  if (!how.allowDowntime && /"allowDowntime"/.test(error)) {
    invariant(
      4,
      running(model).length < 3 || model.stopped !== undefined,
      'a restore is rejected although the cluster can spare a node',
    );
    return await restore(model, backup, { ...how, allowDowntime: true });
  }
  const report = reportOf(ending);
  if (how.given === 'restart') {
    model.met('restore restarts the nodes');
    invariant(
      4,
      report.state === 'applied' && !/restart every node/.test(report.nextSteps.join()),
      'a restore leaves restarts to the operator',
    );
  }
  noteReport(model, backup, report);
  await followReport(model, report);
}

function noteReport(model: Model, backup: Backup, { shares, nodes, leader }: RestoreReport): void {
  noteRestored(model, backup);
  noteGeneration(model.valid, shares?.previousMark);
  if (wasReported(model, /shares (of the snapshot's time|that the snapshot's cluster had)/))
    replaceValid(model, backup.set);
  noteGeneration(model.valid, shares?.mark);
  if (wasReported(model, new RegExp(`configure the seal "${backup.seal}"`))) model.seal = backup.seal;
  if (model.stopped && wasReported(model, new RegExp(`${model.site.address(model.stopped)} .*restart it`)))
    model.stoppedNeedsRestart = true;
  const having = (wanted: string): string[] =>
    nodes.filter(({ state }) => state === wanted).map(({ address }) => address);
  // A leader that loses an election in the middle of a restore seals itself, although the others have the snapshot.
  const lostElection = having('sealed').includes(leader) && having('applied').length > 0;
  // An OpenBao standby sometimes hangs when it is sealed for its reload.
  const hangs = wasReported(model, /not every standby was reloaded: .*no response within/);
  if (lostElection || hangs) model.met('unsteady cluster');
  else if (shares?.valid === 'same' && having('sealed').length > 0) model.met('restore seals the nodes');
}

/** The advice to replace whichever node stays behind is not followed, because it would hide that a node was locked out. */
async function followReport(model: Model, report: RestoreReport): Promise<void> {
  const advises = (words: RegExp): boolean => report.nextSteps.some(step => words.test(step));
  const advisesFor = (id: string, words: string): boolean =>
    advises(new RegExp(`^${model.site.address(id)} .*${words}`));
  if (advises(/^seal every namespace/) && report.nodes.some(({ state }) => state === 'applied')) {
    await logIn(model);
    await sealNamespace(model);
  }
  const onlyUnseal = advises(/^unseal .* with the same key shares/);
  if (onlyUnseal) {
    for (const id of running(model))
      invariant(1, await unseal(model, id, model.valid), 'the same shares do not unseal a node');
    for (const id of running(model).filter(one => advisesFor(one, 'restart it'))) {
      await caughtUp(model, [id]);
      await restartAndUnseal(model, [id]);
    }
  }
  if (advises(/restart every node/)) {
    model.met('restart of every node');
    const isLeader = (id: string): number => Number(model.site.address(id) === report.leader);
    const ids = [...running(model)].sort((one, other) => isLeader(one) - isLeader(other));
    if (advises(/stop (all|every) node/)) await restartAndUnseal(model, ids);
    else for (const id of ids) await restartAndUnseal(model, [id]);
  } else if (!onlyUnseal) {
    const named = report.nodes
      .filter(({ state, stale }) => state === 'sealed' || stale)
      .map(node => node.address);
    for (const id of running(model))
      if (named.includes(model.site.address(id))) await restartAndUnseal(model, [id]);
  }
  await logIn(model);
  if (model.stopped !== undefined && advisesFor(model.stopped, 'empty data directory')) {
    model.met('absent node replaced');
    await rebuild(model, model.stopped, true);
  }
  if (advises(/unseal .*namespace/)) await unsealNamespace(model);
  invariant(
    4,
    !(await isNamespaceSealed(model)),
    'a restore leaves a namespace sealed, and no report mentions it',
  );
}

/** There is no report, so this follows "A restore was interrupted" in docs/reference/recovery-steps.md. */
async function afterInterruption(model: Model, backup: Backup, force: boolean): Promise<void> {
  await model.site.pass(10_000);
  const statuses = await Promise.all(running(model).map(id => request(model, id, 'sys/seal-status')));
  const hasOldData = async (): Promise<boolean> =>
    (await requestLeader(model, 'secret/app')).data?.value === model.secret;
  const serves = statuses.every(({ sealed }) => sealed === false);
  if (serves && (await hasOldData())) return await restore(model, backup, { force });
  model.valid = backup.set;
  model.seal = backup.seal;
  await restartAndUnseal(model, running(model));
  if (await hasOldData()) return await restore(model, backup, { force });
  noteRestored(model, backup);
  await logIn(model);
  if (model.stopped !== undefined) await rebuild(model, model.stopped, true);
}

import { isVaultError, VaultError } from '../../core/errors.ts';
import type { PreparedUpgrade } from './prepare-upgrade.ts';
import { isDead } from './read-mounts.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';

export function nextSteps(run: UpgradeRun, prepared: PreparedUpgrade): string[] {
  const { wrongShares, mounts, changes } = prepared;
  return [
    ...mounts.filter(isDead).map(({ path, type }) => `${path} does not work: install the plugin "${type}"`),
    ...(wrongShares.length > 0
      ? [`replace the wrong shares (${wrongShares.join(', ')}) with rekeyCluster`]
      : []),
    ...[...run.unchecked].map(gap => `not checked: ${gap}`),
    ...changes.flatMap(({ notes = [] }) => notes),
    ...(run.planOnly ? beforeRun(run, prepared) : afterRun(run, prepared)),
  ];
}

function* beforeRun(
  { plan: { to } }: UpgradeRun,
  { pending, downtime, backup }: PreparedUpgrade,
): Generator<string> {
  if (pending.length === 0) return;
  if (downtime) yield 'announce an outage, and set "allowDowntime": this cluster cannot spare a voter';
  if (to !== undefined && backup !== undefined) yield `run restoreDrill with ${backup.snapshot} on ${to}`;
  yield 'run this again without "planOnly"';
}

function* afterRun({ plan: { to } }: UpgradeRun, { backup, changes }: PreparedUpgrade): Generator<string> {
  if (changes.some(change => change.rootNeedsToken))
    yield "keep an administrator's login working: the key shares alone no longer make a root token";
  if (backup === undefined) return;
  if (to !== undefined) yield `take a new backup of ${to}`;
  yield `keep ${backup.snapshot} and the key shares of today while you may want to go back to ${backup.version}. Then delete it and its manifest: no schedule prunes it`;
}

/** Adds to a failure after the first restart how the cluster stands, the way on, and the way back. */
export function withWayBack(
  cause: unknown,
  { plan: { to }, finished }: UpgradeRun,
  { members, backup }: PreparedUpgrade,
): unknown {
  if (!isVaultError(cause)) return cause;
  const done = members.filter(({ address }) => finished.has(address)).map(({ id }) => id);
  const old = backup?.version ?? 'the old version';
  const back =
    to === undefined
      ? 'start the node with its old configuration, and unseal it'
      : `if sys/version-history does not list ${to}, start ${old} again on each upgraded node, one at a time, and unseal it. Otherwise never start ${old} on this data: restore ${backup?.snapshot ?? 'a backup from before the upgrade'} by force on empty servers of ${old}, which loses what was written since`;
  const sentences = [
    `${where}: ${cause.message.replace(`${where}: `, '')}`,
    `Stopped here; finished nodes: ${done.join(', ') || 'none'}`,
    'To continue, fix the cause and run this again with "takeOver"',
    `The way back: ${back}`,
  ];
  return new VaultError(cause.code === 'ABORTED' ? 'ABORTED' : 'NOT_CONVERGED', sentences.join('. '), {
    cause,
  });
}

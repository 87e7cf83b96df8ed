import { isVaultError, VaultError } from '../../core/errors.ts';
import type { PreparedUpgrade } from './prepare-upgrade.ts';
import { type UpgradeRun, where } from './upgrade-run.ts';

/** No data has to be lost until a node of the newer version has led. */
export function wayBack(
  newer: string,
  old = 'the old version',
  snapshot = 'a backup from before the upgrade',
): string {
  return `if sys/version-history does not list ${newer}, start ${old} again on each upgraded node, one at a time, and unseal it. Otherwise never start ${old} on this data: restore ${snapshot} by force on empty servers of ${old}, which loses what was written since`;
}

/** Adds to a failure after the first restart how the cluster stands, the way on, and the way back. */
export function withWayBack(
  cause: unknown,
  { plan: { to }, finished }: UpgradeRun,
  { members, backup }: PreparedUpgrade,
): unknown {
  if (!isVaultError(cause)) return cause;
  const done = members.filter(({ address }) => finished.has(address)).map(({ id }) => id);
  const back =
    to === undefined
      ? 'start the node with its old configuration, and unseal it'
      : wayBack(to, backup?.version, backup?.snapshot);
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

import { describeNode, type NodeState } from '../../cluster/node-state.ts';
import { isUnsealed } from '../../cluster/poll-nodes.ts';
import { oldSealAdvice } from '../../cluster/unfinished-migration.ts';
import { changesBetween, notesBetween, type VersionChange } from '../../cluster/version-changes.ts';
import { abbreviate } from './check-lockouts.ts';
import type { CheckedNodes, PreparedUpgrade } from './preflight-types.ts';
import { isPluginMissing, type Mount } from './read-mounts.ts';
import type { UpgradeRun } from './upgrade-run.ts';
import { isEnterprise } from './versions.ts';

export function nextSteps(run: UpgradeRun, prepared: PreparedUpgrade): string[] {
  const { wrongShares, mounts, product, backup, oldest, members, pending } = prepared;
  // After an interruption, only the backup may still have the old version.
  const from = backup?.version ?? oldest.version;
  const to = run.plan.to ?? from;
  const changes = changesBetween(product, from, to);
  return [
    ...prepared.addressSteps,
    ...oldSealSteps(prepared, run.planOnly ? members : members.filter(member => !pending.includes(member))),
    ...prepared.lockouts,
    ...mounts
      .filter(isPluginMissing)
      .map(({ path, type }) => `${path} does not work: install the plugin "${type}"`),
    ...(wrongShares.length > 0
      ? [`replace the wrong shares (${wrongShares.join(', ')}) with rekeyCluster`]
      : []),
    ...[...run.unchecked].map(gap => `not checked: ${gap}`),
    ...(run.planOnly ? prepared.pending : [])
      .filter(member => !isUnsealed(member))
      .map(member => `stop no other node: ${describeNode(member)}. A run with "takeOver" begins with it`),
    ...warnings(prepared, from, to),
    ...(run.planOnly ? beforeRun(run, prepared) : afterRun(run, prepared, changes)),
  ];
}

export function oldSealSteps({ oldSeals }: CheckedNodes, nodes: readonly NodeState[]): string[] {
  return nodes.flatMap(({ address }) =>
    oldSeals.has(address) ? `${oldSeals.get(address)}. ${oldSealAdvice}` : [],
  );
}

function* warnings({ product, mounts }: PreparedUpgrade, from: string, to: string): Generator<string> {
  for (const note of notesBetween(product, from, to)) {
    if (note.isEnterprise && !isEnterprise(from)) continue;
    const paths = mounts.filter(mount => note.mounts?.[mount.kind] === typeOf(mount)).map(({ path }) => path);
    if (note.mounts === undefined) yield note.text;
    else if (paths.length > 0) yield `${abbreviate(paths)}: ${note.text}`;
  }
}

function typeOf({ type, options, running_sha256 }: Mount): string {
  if (running_sha256) return 'external';
  return type === 'kv' && options?.['version'] === '2' ? 'kv-v2' : type;
}

function* beforeRun(
  { plan: { to, allowAccessChanges } }: UpgradeRun,
  { pending, unfit, downtime, backup, lockouts }: PreparedUpgrade,
): Generator<string> {
  if (pending.length === 0) return;
  for (const { message } of unfit.values()) yield `${message}. A run begins with that node`;
  if (lockouts.length > 0 && !allowAccessChanges)
    yield 'a run is rejected until you correct these identities or rules, or set "allowAccessChanges"';
  if (downtime) yield 'announce an outage, and set "allowDowntime": this cluster cannot spare a voter';
  if (to !== undefined && backup !== undefined) yield `run restoreDrill with ${backup.snapshot} on ${to}`;
  yield 'run this again without "planOnly"';
}

function* afterRun(
  { plan: { to } }: UpgradeRun,
  { backup, oldest }: PreparedUpgrade,
  changes: readonly VersionChange[],
): Generator<string> {
  if (changes.some(change => change.rootNeedsToken))
    yield `keep an administrator's login working: the ${oldest.recovery_seal ? 'recovery' : 'key'} shares alone can no longer generate a root token`;
  if (backup === undefined) return;
  if (to !== undefined) yield `take a new backup of ${to}`;
  const keys = oldest.recovery_seal
    ? 'the KMS key and the recovery shares that it needs, even after a rotation or a rekey'
    : 'the key shares that it needs, even after a rekey';
  yield `keep ${backup.snapshot} and ${keys}, while you may want to roll back to ${backup.version}. Then delete it and its manifest: no schedule prunes it`;
}

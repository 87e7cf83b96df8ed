import type { Context } from './command.ts';
import { plain } from './print.ts';

/** Replaces the library's options and functions with this program's flags and commands, or with a page of the manual. */
export function withFlags(advice: string): string {
  return advice
    .replace(/^restoreSnapshot: /, '')
    .replaceAll(/"(force|restart)"/g, '--$1')
    .replace('set "rejectOtherCluster" to false', 'pass --other-cluster')
    .replace('"allowDowntime"', '--allow-downtime')
    .replace('"allowAuditMismatch"', '--allow-audit-mismatch')
    .replace(/\. Nothing was restored$/, '')
    .replace(/"(allowVersionMismatch|addresses|probe|timeoutMs)"/, '$& in restore.ts')
    .replace('rekeyCluster', 'the rekey command')
    .replace(', such as keepUnsealed', '')
    .replace('rehearseShares', 'a rehearsal (docs/keys.md)')
    .replace('call removeNode, and call addNode', 'remove it, and join it again (docs/members.md)')
    .replace('with addNode', 'as in docs/members.md')
    .replace('call planRecovery', 'follow docs/recovery.md')
    .replace(
      /call "raft\.(promote|demote)" for ([^:]+?)(?=, (and|unless) )/,
      '$1 $2 (docs/reference/recovery-steps.md#non-voters-after-a-restore)',
    );
}

/** Returns a command of this program for the same nodes, quoted for a shell. */
function commandLine({ values }: Context, ...words: string[]): string {
  const program = process.argv[1] ?? '';
  const nodes = values('node').flatMap(address => ['--node', address]);
  return [...(program.endsWith('.ts') ? ['npx', 'tsx'] : ['node']), program, ...words, ...nodes]
    .map(word => (/^[\w./:-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`))
    .join(' ');
}

export function restoreCommand(context: Context, paths: readonly string[]): string {
  const flags = [
    ...['restart', 'undo-dir'].flatMap(flag => context.values(flag).flatMap(value => [`--${flag}`, value])),
    ...['force', 'other-cluster', 'allow-downtime', 'allow-audit-mismatch']
      .filter(context.has)
      .map(flag => `--${flag}`),
  ];
  return commandLine(context, 'restore', ...paths, ...flags);
}

/** Splits the error of a restore that stopped after its upload into the cause, and the steps that finish it. */
export function explainUnfinished(message: string, context: Context): { cause: string; steps: string[] } {
  const [cause = '', remaining] = plain(message).split(
    /\. (?:The snapshot was uploaded, and these steps remain:|These steps remain:|If the snapshot was applied,) /,
  );
  const canRestart = context.has('restart');
  // A rerun does these two. It cannot report the others again, such as a change of the key shares.
  const manual = (remaining?.split('; ') ?? [])
    .filter(step => !(canRestart && /^(restart every node|wait for a leader)/.test(step)))
    .map(step => `${withFlags(step).replace(/^(?!http)./, first => first.toUpperCase())}.`);
  const rerun = restoreCommand(context, context.paths);
  const own = canRestart
    ? [
        `Start any node that this run has left down, and unseal. Restart one that rejects the backup's shares.\n     ${commandLine(context, 'unseal')}`,
        `${context.signal.aborted ? 'Restore' : 'Fix the cause, and restore'} again, with a token that is valid in the restored data:\n     ${rerun}\n   Add --allow-downtime if a restarted node cannot rejoin the others.`,
      ]
    : [
        'If no node is active, first correct the audit configuration (docs/restore.md#audit-devices).',
        `Check the data. If it is not the backup's, restore again:\n     ${rerun}`,
      ];
  // A rerun would roll back new passwords and new shares.
  const last = manual.filter(step => /^Reconcile|the rekey command/.test(step));
  return {
    cause: withFlags(cause),
    steps: [...manual.filter(step => !last.includes(step)), ...own, ...last],
  };
}

import { exec } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { type VaultClient, VaultError } from '@org/vault-lifecycle';
import {
  type BackupManifest,
  listBackups,
  type RestoreProgress,
  type RestoreSnapshotOptions,
  restoreSnapshot,
  surveyCluster,
  takeBackup,
} from '@org/vault-lifecycle/lifecycle';
import { backupFolder, promptShares } from '@org/vault-lifecycle/node';
import { inspectSnapshot, SnapshotInvalidError } from '@org/vault-lifecycle/raft/archive';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { plain, table } from './print.ts';
import { explainUnfinished, restoreCommand, withFlags } from './restore-advice.ts';
import {
  clearUnfinished,
  findUnfinished,
  markerPath,
  markUnfinished,
  type UndoPoint,
} from './restore-undo.ts';

export const restore: Command = {
  usage: `restore DIR [NAME]  lists the backups, or replaces all data with backup NAME
                  --restart 'ssh "$NODE_HOST" sudo systemctl restart openbao'
                    runs for each node, also with $NODE_ID and $NODE_ADDRESS
                  --force accepts other key shares, --yes does not prompt
                  --other-cluster accepts another cluster's backup, as for staging
                  --allow-downtime accepts restarts that cost the quorum
                  --allow-audit-mismatch skips the check of the audit devices
                  --undo-dir DIR/before-restore takes the safety backup`,
  paths: '1 or 2',
  flags: {
    restart: 'string',
    force: 'boolean',
    yes: 'boolean',
    'other-cluster': 'boolean',
    'allow-downtime': 'boolean',
    'allow-audit-mismatch': 'boolean',
    'undo-dir': 'string',
  },
  withFlags,
  run,
};

async function run(context: Context): Promise<Outcome> {
  const { connect, paths, signal, timeoutMs, has, value } = context;
  const [folder = '', name] = paths;
  if (name === undefined) return await list(folder);
  const store = backupFolder(folder);
  if (!(await store.list()).includes(name))
    throw new Error(`${folder} has no ${name}; leave out the name to list its backups`);
  const source = () => store.read(name);
  // A bad file or token must be detected before anyone confirms.
  const { verdict, seal } = await inspectSnapshot(source(), { signal });
  if (!verdict.ok) throw new SnapshotInvalidError(verdict, name);
  const manifest = (await listBackups(store)).backups.find(({ snapshot }) => snapshot === name);
  const vault = await connect();
  const command = value('restart');
  const threshold = command && seal?.type === 'shamir' ? seal.secretThreshold : undefined;
  // In a folder of its own, the safety backup is neither pruned nor mistaken for the newest good one.
  const undoDir =
    value('undo-dir') ?? (basename(folder) === 'before-restore' ? folder : join(folder, 'before-restore'));
  const { servers } = await vault.raft.configuration({ signal, timeoutMs });
  const members = servers.map(({ node_id, address }) => `${node_id}@${address}`);
  const unfinished = findUnfinished(undoDir, members);
  // A backup from after that restore belongs to a new incident.
  const isNewer = Date.parse(manifest?.takenAt ?? '') > Date.parse(unfinished?.takenAt ?? '');
  const earlier = isNewer ? undefined : unfinished;
  const steps = [
    `Save the current data in ${undoDir}.`,
    ...(threshold ? [`Ask for ${threshold} of the key shares from the backup's time, and verify them.`] : []),
    'Replace ALL data, including tokens and logins. This interrupts service.',
    command
      ? `Restart and unseal each node, with: ${command}`
      : 'Leave the restarts to you, because --restart is missing.',
  ];
  console.error(`Backup  ${name}\nTaken   ${manifest ? when(manifest) : 'unknown: it has no manifest'}\n`);
  console.error((await describeTarget(vault, members, manifest, context)).join('\n'));
  if (earlier)
    console.error(`
This continues the unfinished restore of ${when(earlier)}, and keeps its undo.
If that one was given up or finished by hand, first delete ${markerPath(undoDir, earlier)}`);
  console.error(`\n${numbered(steps).join('\n')}\n`);
  if (!threshold)
    console.error(`The audit devices are NOT compared: that needs --restart and a Shamir seal. If an
audit file was moved since the backup, OpenBao stops. See docs/restore.md#audit-devices
`);
  if (!has('yes') && !(await confirm(signal)))
    return { code: exit.warning, data: { state: 'cancelled' }, lines: ['Nothing was changed.'] };

  const safety = await takeBackup(vault, backupFolder(undoDir), { signal });
  console.error(`Saved and verified ${join(undoDir, safety.snapshot)}`);
  const point = earlier ?? { snapshot: safety.snapshot, takenAt: safety.takenAt, members };
  const { undo, undoLines } = describeUndo(undoDir, point, context);
  if (earlier)
    undoLines.unshift('', `The data from just before this run is in ${join(undoDir, safety.snapshot)}`);
  let hasUploadBegun = false;
  const bar = progressBar();
  try {
    const report = await restoreSnapshot(vault, source, {
      restart: command ? restartWith(command) : undefined,
      shares: threshold ? promptShares({ threshold }) : undefined,
      force: has('force'),
      rejectOtherCluster: !has('other-cluster'),
      allowDowntime: has('allow-downtime'),
      allowAuditMismatch: has('allow-audit-mismatch'),
      onProgress(progress) {
        bar.show(progress);
        hasUploadBegun ||= progress.phase !== 'verify';
        if (hasUploadBegun) markUnfinished(undoDir, point);
      },
      signal,
    }).finally(bar.end);
    if (report.state === 'applied') clearUnfinished(undoDir, point);
    else
      undoLines.unshift('', `If you restart the nodes yourself, then delete ${markerPath(undoDir, point)}`);
    const rows = report.nodes.map(({ address, state, stale }) => [address, stale ? 'stale' : state]);
    const isFinished = report.nextSteps.length === 0;
    // If no node shows the snapshot's data yet, the restore may still have failed.
    const verb = report.nodes.some(({ state }) => state === 'applied') ? 'Restored' : 'Uploaded';
    const summary = `${verb} ${name}. ${isFinished ? 'Nothing is left to do.' : 'Follow the next steps.'}`;
    return {
      code: isFinished ? exit.fine : exit.warning,
      data: { ...report, undo },
      lines: ['', summary, ...table(['ADDRESS', 'STATE'], rows), ...undoLines],
    };
  } catch (error) {
    const { code, message } = error as VaultError;
    const isUnconfirmed = message.includes('If the snapshot was applied');
    const isRejected = code === 'RESTORE_NOT_APPLIED' || code === 'PERMISSION_DENIED';
    if (!isUnconfirmed && (isRejected || !hasUploadBegun)) {
      if (!earlier) clearUnfinished(undoDir, point);
      console.error(
        `Nothing was restored${earlier ? ' by this run. The earlier restore is still NOT finished' : ''}.`,
      );
      throw error;
    }
    // An upload can be unconfirmed without a progress event.
    markUnfinished(undoDir, point);
    const { cause, steps } = explainUnfinished(message, context);
    // The signal may be aborted already, and the token may not be in the restored data.
    const { nodes } = await surveyCluster(await connect({ anonymous: true }), {
      depth: 'status',
      timeoutMs,
    });
    return {
      code: signal.aborted ? exit.interrupted : exit.unknown,
      data: { error: { code, message }, undo },
      lines: [
        '',
        `The restore of ${name} is NOT finished.`,
        signal.aborted ? 'It was interrupted.' : `Error: ${cause}`,
        isUnconfirmed
          ? 'It is unknown whether the data was replaced, so read a known secret.'
          : 'The backup was uploaded.',
        ...table(
          ['ADDRESS', 'STATE'],
          nodes.map(({ address, state }) => [address, state]),
        ),
        '',
        `${isUnconfirmed ? 'If it was, finish' : 'Finish'} the restore, also before an undo:`,
        ...numbered(steps),
        `If you do without the rerun (docs/reference/recovery-steps.md#a-restore-was-interrupted), delete ${markerPath(undoDir, point)}`,
        ...undoLines,
      ],
    };
  }
}

function describeUndo(
  folder: string,
  point: UndoPoint,
  context: Context,
): { undo?: string; undoLines: string[] } {
  const path = join(folder, point.snapshot);
  if (resolve(path) === resolve(...context.paths))
    return { undoLines: ['', 'This backup is itself the undo of the earlier restore.'] };
  if (!existsSync(path)) return { undoLines: ['', `There is no undo, because ${path} was deleted.`] };
  const undo = restoreCommand(context, [folder, point.snapshot]);
  const undoLines = [
    '',
    `To undo the restore and return to the data of ${when(point)},`,
    'run this with a token that is valid in the restored data:',
    `  ${undo}`,
  ];
  return { undo, undoLines };
}

function numbered(steps: readonly string[]): string[] {
  return steps.map((step, at) => `${at + 1}. ${step}`);
}

async function list(folder: string): Promise<Outcome> {
  const data = await listBackups(backupFolder(folder));
  // The newest come last, so that they stay on the screen.
  const rows = [
    ...data.unverified.map(name => [name, 'no manifest', '-', '-']),
    ...[...data.backups]
      .reverse()
      .map(one => [one.snapshot, when(one), `${Math.ceil(one.bytes / 1000)} kB`, one.leader]),
  ];
  if (rows.length + data.broken.length === 0) throw new Error(`${folder} has no backups`);
  const lines = [
    ...table(['NAME', 'TAKEN', 'SIZE', 'FROM'], rows),
    ...data.broken.map(name => `Damaged, or without its snapshot: ${name}`),
    '',
    'Add the name of a backup from before the damage. The newest may contain it.',
  ];
  return { code: exit.fine, data, lines };
}

function when({ takenAt }: BackupManifest | UndoPoint): string {
  const time = new Date(takenAt);
  const minutes = Math.floor((Date.now() - time.getTime()) / 60_000);
  const hours = Math.floor(minutes / 60);
  const age = hours < 2 ? `${minutes} min` : hours < 48 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
  return `${time.toISOString().slice(0, 16).replace('T', ' ')} UTC, ${minutes < 0 ? 'in the future' : `${age} ago`}`;
}

async function describeTarget(
  vault: VaultClient,
  members: readonly string[],
  manifest: BackupManifest | undefined,
  { signal, timeoutMs }: Context,
): Promise<string[]> {
  const { nodes } = await surveyCluster(vault, { depth: 'status', signal, timeoutMs });
  const lines = table(
    ['RESTORE INTO', 'STATE'],
    nodes.map(({ address, state }) => [address, state]),
  );
  // A copy that was filled before has the cluster ID of the original, so the members count too.
  const isOwn =
    nodes.some(({ seal }) => seal.value?.cluster_id === manifest?.clusterId) &&
    members.some(member => manifest?.members?.includes(member));
  const warning = `
WARNING: this backup may be of another cluster. A copy must reach nothing but
its KMS, or it revokes and rotates credentials in the original's databases,
and both clusters can lose their quorum.`;
  return isOwn ? lines : [...lines, warning];
}

async function confirm(signal: AbortSignal): Promise<boolean> {
  if (!process.stdin.isTTY)
    throw new Error('there is no terminal to confirm on; pass --yes. Nothing was changed');
  process.stderr.write('Type "yes" to restore: ');
  const lines = createInterface({ input: process.stdin, signal });
  const { value = '' } = await lines[Symbol.asyncIterator]().next();
  lines.close();
  if (signal.aborted) throw new VaultError('ABORTED', 'Nothing was changed.');
  return value.trim() === 'yes';
}

/** A node's name comes from the server, so it is passed in a variable and never becomes part of the command. */
export function restartWith(command: string): NonNullable<RestoreSnapshotOptions['restart']> {
  return ({ id, address }, { signal }) => {
    const node = { NODE_ID: id, NODE_ADDRESS: address, NODE_HOST: new URL(address).hostname };
    return promisify(exec)(command, { env: { ...process.env, ...node }, signal });
  };
}

/** Prints a line for each step from the upload on. On a terminal, the current one has a bar and the elapsed time. */
function progressBar() {
  const { stderr } = process;
  let step = '';
  let share = 0;
  let startedMs: number | undefined;
  let lastProblem: string | undefined;
  const clear = stderr.isTTY ? '\r\x1b[K' : '';
  const draw = (): void => {
    if (!stderr.isTTY || startedMs === undefined) return;
    const seconds = Math.round((Date.now() - startedMs) / 1000);
    stderr.write(`${clear}[${'#'.repeat(Math.round(30 * share)).padEnd(30, '.')}] ${seconds} s`);
  };
  const timer = setInterval(draw, 200).unref();
  return {
    show({ phase, transferredBytes, totalBytes = 1, restarting, problem }: RestoreProgress): void {
      if (problem && problem !== lastProblem)
        stderr.write(`${clear}  ${phase === 'verify' ? 'warning' : 'waiting'}: ${plain(problem)}\n`);
      lastProblem = problem;
      // The holders are prompted after this phase, and a bar would overwrite their prompt.
      if (phase === 'verify') return;
      startedMs ??= Date.now();
      const [text, reached] = restarting
        ? [
            `Restarting ${plain(restarting.id)}, ${restarting.done + 1} of ${restarting.total}`,
            0.4 + (0.6 * restarting.done) / restarting.total,
          ]
        : phase === 'upload'
          ? ['Uploading', (0.3 * transferredBytes) / totalBytes]
          : ['Waiting for the nodes', 0.3];
      if (text !== step) stderr.write(`${clear}${text}\n`);
      step = text;
      share = Math.max(share, reached);
    },
    end(): void {
      clearInterval(timer);
      stderr.write(clear);
    },
  };
}

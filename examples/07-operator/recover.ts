import { openSnapshot, recoverSecrets } from '@org/vault-lifecycle/lifecycle';
import { fileSource, promptShares } from '@org/vault-lifecycle/node';
import { inspectSnapshot, SnapshotInvalidError } from '@org/vault-lifecycle/raft/archive';
import { FolderIncompleteError } from '@org/vault-lifecycle/secrets';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { clientOptions } from './connection.ts';
import { plain, table } from './print.ts';

export const recover: Command = {
  usage: `recover FILE PATH  compares a secret or a folder/ with the snapshot FILE
                  --write recovers it, --overwrite also replaces data
                  --mount secret --to-mount MOUNT --to-path PATH
                  --include-deleted also recovers soft-deleted secrets`,
  paths: 2,
  flags: {
    mount: 'string',
    'to-mount': 'string',
    'to-path': 'string',
    write: 'boolean',
    overwrite: 'boolean',
    'include-deleted': 'boolean',
  },
  withFlags,
  run: context => run(context).catch(reportRemaining),
};

async function run({
  connect,
  paths: [file = '', path = ''],
  signal,
  timeoutMs,
  has,
  value,
  values,
}: Context): Promise<Outcome> {
  const vault = await connect();
  const source = fileSource(file);
  // A bad file or token must be detected before anyone types a share.
  const { verdict, seal } = await inspectSnapshot(source(), { signal });
  if (!verdict.ok) throw new SnapshotInvalidError(verdict, file);
  if (seal?.type !== 'shamir')
    throw new Error('the snapshot has no Shamir seal; pass its "seal" to openSnapshot in recover.ts');
  await vault.auth.token.lookupSelf({ signal, timeoutMs });

  await using backup = await openSnapshot(source, {
    shares: promptShares({ threshold: seal.secretThreshold }),
    signal,
  });
  const report = await recoverSecrets(
    vault,
    backup.withNamespace(clientOptions(value, values('node')).namespace ?? ''),
    {
      mount: value('mount') ?? 'secret',
      path,
      to: { mount: value('to-mount'), path: value('to-path') },
      overwrite: has('overwrite'),
      includeDeleted: has('include-deleted'),
      planOnly: !has('write'),
      timeoutMs,
    },
  );
  const { planOnly, mount, secrets, skipped } = report;
  const rows = secrets.map(one => [
    mount.path + one.to,
    one.found,
    one.action,
    one.otherMetadata.join(', ') || '-',
  ]);
  const lines = [
    `Snapshot of ${backup.takenAt.toISOString()}`,
    ...(mount.missing ? [`The engine ${plain(mount.path)} ${planOnly ? 'will be' : 'was'} enabled.`] : []),
    ...table(['SECRET', 'FOUND', planOnly ? 'PLAN' : 'DONE', 'OTHER METADATA'], rows),
    ...skipped.map(name => `Skipped: ${plain(name)}`),
  ];
  const differs = secrets.some(({ action }) => action === 'keep' || (planOnly && action === 'write'));
  return { code: differs ? exit.warning : exit.fine, data: report, lines };
}

function withFlags(advice: string): string {
  return advice
    .replace('without "planOnly"', 'with --write')
    .replace('"overwrite"', '--overwrite')
    .replace('"includeDeleted"', '--include-deleted')
    .replace(/"to\.(mount|path)"/, '--to-$1')
    .replace('"to"', '--to-mount or --to-path')
    .replace('"path"', 'PATH')
    .replace('"namespaceShares"', '"namespaceShares" to openSnapshot in recover.ts');
}

function reportRemaining(error: unknown): Outcome {
  if (!(error instanceof FolderIncompleteError) || error.code === 'ABORTED') throw error;
  const { done, left, nextSteps = [] } = error;
  const rows = left.map(one => [one.path, withFlags(one.error?.message ?? one.reason)]);
  return {
    code: exit.unknown,
    data: { done, left, nextSteps },
    lines: [`${done.length} done.`, ...table(['LEFT', 'WHY'], rows)],
  };
}

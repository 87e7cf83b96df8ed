import { once } from 'node:events';
import { createReadStream, statSync } from 'node:fs';
import { buffer } from 'node:stream/consumers';
import { isVaultError } from '@org/vault-lifecycle';
import {
  type AuditLogEntry,
  auditAlerts,
  readAuditLog,
  tokenEntries,
  whoRead,
} from '@org/vault-lifecycle/audit';
import { formatNdjson } from '@org/vault-lifecycle/lifecycle';
import { followAuditLog } from '@org/vault-lifecycle/node';
import { leastPolicy } from '@org/vault-lifecycle/policy';
import { type Command, type Context, exit, type Outcome, textOf } from './command.ts';
import { paint, plain, table } from './print.ts';

export const log: Command = {
  usage: `log FILE...     alerts from audit logs, plain or gzip; - is standard input
                  --sensitive PATH   reading it is an alert; can be repeated
                  --follow           follows log rotations, until Ctrl-C
                  --position FILE    with --follow: stores a checkpoint
                or one query:
                  --who PATH         who read this path
                  --token-from FILE  what the token or accessor in FILE did
                  --device PATH      with --token-from: the device of the log
                  --policy-for ROLE  the policy for what this role did`,
  paths: 'some',
  flags: {
    sensitive: 'string',
    follow: 'boolean',
    position: 'string',
    who: 'string',
    'token-from': 'string',
    device: 'string',
    'policy-for': 'string',
  },
  run,
};

type Entries = AsyncIterable<AuditLogEntry>;
type Notice = {
  readonly type: string;
  readonly file: string;
  readonly line?: number;
  readonly reason?: string;
};

async function run(context: Context): Promise<Outcome> {
  const { paths, signal, has, value } = context;
  const modes = ['follow', 'who', 'token-from', 'policy-for'].filter(has);
  if (modes.length > 1) throw new Error(`--${modes.join(' and --')} cannot be combined`);
  if (has('position') && !has('follow')) throw new Error('--position needs --follow');
  if (has('device') && !has('token-from')) throw new Error('--device needs --token-from');
  if (has('sensitive') && modes.some(mode => mode !== 'follow'))
    throw new Error(`--sensitive is for alerts, and cannot be combined with --${modes[0]}`);
  if (has('follow') && (paths.length > 1 || paths[0] === '-'))
    throw new Error('--follow takes one file; standard input is followed without it');
  let isComplete = true;
  const onEvent = ({ type, file, line, reason }: Notice): void => {
    if (type === 'rotated' || reason === 'not-an-entry') return;
    isComplete = false;
    console.error(plain(`${file}${line ? `:${line}` : ''}: ${reason ?? type}; entries may be missing`));
  };
  const entries = has('follow')
    ? followAuditLog(paths[0] ?? '', { positionFile: value('position'), signal, onEvent })
    : readFiles(context, onEvent);
  const query = has('who') ? readers : has('token-from') ? requests : has('policy-for') ? policy : alerts;
  const outcome = await query(entries, context);
  if (signal.aborted) return { code: exit.interrupted };
  return isComplete || outcome.code !== exit.fine ? outcome : { ...outcome, code: exit.unknown };
}

async function* readFiles({ paths, signal }: Context, onEvent: (notice: Notice) => void): Entries {
  // Oldest first: a revoked token is recognized by what the log said while it was valid.
  const changedMs = (file: string): number => (file === '-' ? Date.now() : statSync(file).mtimeMs);
  let total = 0;
  for (const file of paths.toSorted((one, other) => changedMs(one) - changedMs(other))) {
    const source = file === '-' ? process.stdin : createReadStream(file, { highWaterMark: 1 << 20 });
    const entries = readAuditLog(source, { signal, onEvent: event => onEvent({ ...event, file }) });
    try {
      yield* entries;
    } catch (error) {
      if (paths.length === 1 || !isVaultError(error, 'INVALID_INPUT')) throw error;
      // One file must not hide the others. Rotation leaves empty ones.
      const reason = error.message.replace(/^source: |;.*/g, '');
      if (reason !== 'is empty') onEvent({ type: 'skipped', file, reason });
    } finally {
      source.destroy();
      total += entries.counts.entries;
      console.error(`${plain(file)}: ${entries.counts.entries} entries, ${entries.counts.skipped} skipped`);
    }
  }
  if (total === 0) throw new Error('none of these files has an audit entry');
}

async function alerts(entries: Entries, { has, values }: Context): Promise<Outcome> {
  let code: number = exit.fine;
  for await (const alert of auditAlerts(entries, { sensitivePaths: values('sensitive') })) {
    code = Math.max(code, exit[alert.severity]);
    const line = has('json')
      ? formatNdjson(alert)
      : `${alert.at} ${paint(alert.severity)} ${alert.message}\n`;
    if (!process.stdout.write(line)) await once(process.stdout, 'drain');
  }
  return { code };
}

async function readers(entries: Entries, { value }: Context): Promise<Outcome> {
  const data = await whoRead(entries, value('who') ?? '');
  const rows = data.map(({ path, caller, reads, denied, lastAt }) => [
    path,
    caller.display_name,
    caller.role,
    caller.remote_address,
    reads,
    denied,
    lastAt,
  ]);
  const lines =
    rows.length > 0
      ? table(['PATH', 'WHO', 'ROLE', 'FROM', 'READS', 'DENIED', 'LAST'], rows)
      : ['No read of this path is in the log. For a folder, end the path with /*.'];
  return { code: exit.fine, data, lines };
}

async function requests(entries: Entries, { connect, value, signal }: Context): Promise<Outcome> {
  const vault = await connect();
  const bytes = await buffer(createReadStream(value('token-from') ?? '')).catch(() => {
    // Node's message would show a token that was passed in place of its file.
    throw new Error('--token-from must name a readable file that holds the token');
  });
  const search = { token: textOf(bytes, 'the file of --token-from').trim(), device: value('device'), signal };
  const data = [];
  for await (const { type, time, request, error } of tokenEntries(vault, entries, search)) {
    if (type !== 'request') continue;
    data.push({
      time: plain(time),
      from: plain(request.remote_address ?? '-'),
      operation: plain(request.operation),
      path: plain((request.namespace?.path ?? '') + request.path)
        .replaceAll(search.token, '[secret]')
        .replace(/(?<=auth\/token\/(?:lookup|renew|revoke)[a-z-]*\/).+/, '[secret]'), // as old clients send them
      refused: error !== undefined,
    });
  }
  data.sort((one, other) => Date.parse(one.time) - Date.parse(other.time));
  const lines =
    data.length > 0
      ? table(['TIME', 'FROM', 'OPERATION', 'PATH', 'DENIED'], data.map(Object.values))
      : ['Nothing was found. Check that the device that wrote the log still exists, and is the one queried.'];
  return { code: exit.fine, data, lines };
}

async function policy(entries: Entries, { value }: Context): Promise<Outcome> {
  const text = await leastPolicy(entries, { role: value('policy-for') });
  return { code: exit.fine, data: { policy: text }, lines: [text.trimEnd()] };
}

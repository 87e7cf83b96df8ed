import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { buffer } from 'node:stream/consumers';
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
                  --follow           goes on through rotations, until Ctrl-C
                  --position FILE    with --follow: remembers how far it got
                or one answer:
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
  if (has('follow') && paths.length > 1) throw new Error('--follow takes one file');
  let isComplete = true;
  const onEvent = ({ type, file, line, reason }: Notice): void => {
    if (type === 'rotated' || reason === 'not-an-entry') return;
    isComplete = false;
    console.error(plain(`${file}${line ? `:${line}` : ''}: ${reason ?? type}; entries may be missing`));
  };
  const entries = has('follow')
    ? followAuditLog(paths[0] ?? '', { positionFile: value('position'), signal, onEvent })
    : readFiles(context, onEvent);
  const answer = has('who') ? readers : has('token-from') ? requests : has('policy-for') ? policy : alerts;
  const outcome = await answer(entries, context);
  if (signal.aborted) return { code: exit.interrupted };
  return isComplete || outcome.code !== exit.fine ? outcome : { ...outcome, code: exit.unknown };
}

async function* readFiles({ paths, signal }: Context, onEvent: (notice: Notice) => void): Entries {
  for (const file of paths) {
    const source = file === '-' ? process.stdin : createReadStream(file, { highWaterMark: 1 << 20 });
    const entries = readAuditLog(source, { signal, onEvent: event => onEvent({ ...event, file }) });
    try {
      yield* entries;
    } finally {
      source.destroy();
      console.error(`${plain(file)}: ${entries.counts.entries} entries, ${entries.counts.skipped} skipped`);
    }
  }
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
  return {
    code: exit.fine,
    data,
    lines: table(['PATH', 'WHO', 'ROLE', 'FROM', 'READS', 'DENIED', 'LAST'], rows),
  };
}

async function requests(entries: Entries, { vault, value, signal }: Context): Promise<Outcome> {
  const bytes = await buffer(createReadStream(value('token-from') ?? '')).catch(() => {
    // Node's message would show a token that was passed in place of its file.
    throw new Error('--token-from must name a readable file that holds the token');
  });
  const search = { token: textOf(bytes).trim(), device: value('device'), signal };
  const data = [];
  for await (const { type, time, request, error } of tokenEntries(vault, entries, search)) {
    if (type !== 'request') continue;
    data.push({
      time: plain(time),
      from: plain(request.remote_address ?? '-'),
      operation: plain(request.operation),
      path: plain((request.namespace?.path ?? '') + request.path).replaceAll(search.token, '[secret]'),
      refused: error !== undefined,
    });
  }
  return {
    code: exit.fine,
    data,
    lines: table(['TIME', 'FROM', 'OPERATION', 'PATH', 'REFUSED'], data.map(Object.values)),
  };
}

async function policy(entries: Entries, { value }: Context): Promise<Outcome> {
  const text = await leastPolicy(entries, { role: value('policy-for') });
  return { code: exit.fine, data: { policy: text }, lines: [text.trimEnd()] };
}

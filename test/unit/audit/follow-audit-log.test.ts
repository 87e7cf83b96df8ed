// @module-tag heavy

import {
  appendFileSync,
  closeSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { auditAlerts, tokenEntries } from '../../../src/audit/index.ts';
import { VaultClient } from '../../../src/client.ts';
import { systemClock } from '../../../src/core/clock.ts';
import { type FollowAuditLogOptions, followAuditLog } from '../../../src/node/audit/follow-audit-log.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { logrotate } from './logrotate.ts';
import { all, entryOf, linesOf, testFolder } from './logs.ts';

let [folder, path, positionFile] = ['', '', ''];
let events: string[] = [];

beforeEach(() => {
  folder = testFolder();
  [path, positionFile, events] = [join(folder, 'audit.log'), join(folder, 'audit.log.position'), []];
});

const write = (...numbers: number[]): void => appendFileSync(path, linesOf(...numbers));
type Step = () => unknown;

/** A reader that runs one step in place of each poll interval, and stops after the last step. */
function reader(steps: Step[] = [], options?: FollowAuditLogOptions) {
  const stop = new AbortController();
  const schedule = (_: number, wake: () => void) => {
    void Promise.resolve()
      .then(steps.shift() ?? (() => stop.abort()))
      .finally(wake);
    return () => {};
  };
  return followAuditLog(path, {
    positionFile,
    signal: stop.signal,
    clock: { ...systemClock, schedule },
    onEvent: event => events.push(event.type === 'skipped' ? `${event.line} ${event.reason}` : event.type),
    ...options,
  });
}

async function follow(steps?: Step[], options?: FollowAuditLogOptions): Promise<number[]> {
  return (await all(reader(steps, options))).map(({ request }) => Number(request.id));
}

it('followAuditLog waits for the rest of a partial line, and keeps counting lines after a restart', async () => {
  writeFileSync(path, linesOf(1) + linesOf(2).slice(0, 50));
  expect(await follow()).toEqual([1]);
  expect(await follow([() => appendFileSync(path, `${linesOf(2).slice(50)}other\n`)])).toEqual([2]);
  expect(events).toEqual(['3 not-an-entry']);
});

it.for([
  ['create'],
  ['nocreate'],
  ['compress', 'delaycompress'],
  ['compress'],
  ['extension .log'],
  ['olddir old'],
  ['copytruncate'],
])('followAuditLog resumes after 3 logrotate runs with "%s" (case %#)', async (directives, context) => {
  needsProgram(context, 'logrotate');
  mkdirSync(join(folder, 'old'));
  writeFileSync(join(folder, 'audit-2.log'), linesOf(99));
  const options = { rotatedFolder: directives.includes('olddir old') ? join(folder, 'old') : undefined };
  write(0);
  await logrotate(path, ...directives);
  write(1);
  expect(await follow([], options)).toEqual([1]);
  for (const n of [2, 3, 4]) {
    write(n);
    await logrotate(path, ...directives);
  }
  expect(await follow([() => write(5)], options)).toEqual([2, 3, 4, 5]);
  expect(events).toEqual(['rotated', 'rotated', 'rotated']);
});

it('followAuditLog reads entries that the server appends to the rotated file before it reopens the log', async context => {
  needsProgram(context, 'logrotate');
  write(1);
  const held = openSync(path, 'a');
  onTestFinished(() => closeSync(held));
  const late = (n: number): void => appendFileSync(held, linesOf(n));
  const steps = [() => logrotate(path, 'create', 'dateext'), () => late(2), () => [late(3), write(4)]];
  expect(await follow(steps)).toEqual([1, 2, 3, 4]);
  expect(events).toEqual(['rotated']);
});

it("followAuditLog loses no entry to logrotate's copytruncate, even if the log has regrown past the read offset", async context => {
  needsProgram(context, 'logrotate');
  write(1);
  const rotate = async (): Promise<void> => {
    write(2);
    await logrotate(path, 'copytruncate');
    write(3, 4, 5);
  };
  expect(await follow([rotate])).toEqual([1, 2, 3, 4, 5]);
  expect(events).toEqual(['truncated', 'rotated']);
});

it.each([[[1, 4]], [[1, 10, 11, 12]]])(
  'followAuditLog rereads a log that was rewritten in place, from the request IDs [1,2,3] to %j',
  async left => {
    write(1, 2, 3);
    await follow();
    writeFileSync(path, linesOf(...left));
    expect(await follow()).toEqual(left);
    expect(events).toEqual(['truncated']);
  },
);

it('followAuditLog loses no entry across a rotation if its first run saw only an empty file', async () => {
  writeFileSync(`${path}.2`, linesOf(0));
  write();
  expect(await follow()).toEqual([]);
  write(1);
  renameSync(path, `${path}.1`);
  write(2);
  expect(await follow()).toEqual([1, 2]);
});

it('followAuditLog warns of a gap if the file at the saved position was deleted', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  write(1);
  await follow();
  rmSync(path);
  write(3, 4);
  expect(await follow([], { onEvent: undefined })).toEqual([3, 4]);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('may be missing (gap)'), {
    code: 'VAULT_LIFECYCLE_AUDIT',
  });
});

it('followAuditLog redelivers after a restart the entry at which the consumer left its loop', async () => {
  write(1, 2, 3);
  for await (const { request } of reader()) if (request.id === '2') break;
  expect(await follow()).toEqual([2, 3]);
});

it('followAuditLog writes its offset to the position file while it is still running', async () => {
  write(1, 2);
  let saved = '';
  await follow([() => (saved = readFileSync(positionFile, 'utf8'))], { intervalMs: 1000 });
  expect(JSON.parse(saved)).toMatchObject({ format: 1, offset: linesOf(1, 2).length, line: 2 });
});

it('auditAlerts raises one alert if followAuditLog restarts between a request line and its response line', async () => {
  const found = [];
  for (const type of ['request', 'response'] as const) {
    appendFileSync(path, `${JSON.stringify(entryOf(1, 'update sys/policy/a', { type }))}\n`);
    found.push(...(await all(auditAlerts(reader()))));
  }
  expect(found).toHaveLength(1);
});

it('close() of followAuditLog stops an iteration that is waiting for entries', async () => {
  write(1);
  const log = followAuditLog(path, { intervalMs: 3_600_000 });
  await log.next();
  const rest = all(log);
  await log.close();
  expect(await rest).toEqual([]);
});

it('followAuditLog rejects a path that is not an audit log, and never overwrites an unrelated file as positionFile', async () => {
  await expect(follow()).rejects.toThrow('audit.log: there is no such file');
  await expect(all(followAuditLog(folder))).rejects.toThrow('not a regular file');
  writeFileSync(path, 'other\n');
  await expect(follow()).rejects.toThrow('no audit entry');
  writeFileSync(path, Buffer.from('28b52ffd0058', 'hex'));
  await expect(follow()).rejects.toThrow('zstd -dc');
  writeFileSync(path, '');
  write(1);
  await expect(follow([], { positionFile: join(folder, 'no/such') })).rejects.toThrow('cannot be written');
  await expect(follow([], { positionFile: path })).rejects.toThrow('the log itself');
  writeFileSync(positionFile, '{"keys":[]}');
  await expect(follow()).rejects.toThrow('other than a position');
  expect(readFileSync(positionFile, 'utf8')).toBe('{"keys":[]}');
});

it('auditAlerts alerts at once for the second of two identical requests when it reads from followAuditLog', async () => {
  const lineOf = (n: number, type: 'request' | 'response'): string =>
    `${JSON.stringify(entryOf(n, 'read sys/storage/raft/snapshot', { type, request: { remote_port: 1 } }))}\n`;
  appendFileSync(path, lineOf(1, 'request') + lineOf(1, 'response') + lineOf(2, 'request'));
  const keys: unknown[] = [];
  let whileQuiet: unknown[] = [];
  for await (const { key } of auditAlerts(reader([() => (whileQuiet = [...keys])]))) keys.push(key);
  expect(whileQuiet).toEqual(['1', '2']);
});

it('tokenEntries yields each entry from followAuditLog at once, even for a request that a standby forwards', async () => {
  const token = 'hmac-sha256:0';
  const request = { remote_port: 1, client_token: token };
  const lines = [
    entryOf(1, 'update shop/a', { request }),
    entryOf(1, 'update shop/a', { request, type: 'response', error: 'cannot write to readonly storage' }),
    entryOf(2, 'delete sys/audit/file', { request }),
  ];
  appendFileSync(path, lines.map(line => `${JSON.stringify(line)}\n`).join(''));
  const found: unknown[] = [];
  let whileQuiet: unknown[] = [];
  const log = reader([() => (whileQuiet = [...found])]);
  const vault = new VaultClient({ address: 'http://127.0.0.1:1' });
  for await (const entry of tokenEntries(vault, log, { token })) found.push(entry);
  expect(whileQuiet).toEqual(lines);
});

it('followAuditLog reports a new file without entries once, and reads it when it has one', async () => {
  write(1);
  const rotate = () => [renameSync(path, `${path}.1`), writeFileSync(path, '<json:object/>\n')];
  expect(await follow([rotate, () => {}, () => events.push('corrected'), () => write(2)])).toEqual([1, 2]);
  expect(events).toEqual(['1 not-an-entry', 'corrected', 'rotated']);
});

import { Readable } from 'node:stream';
import { constants, gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type AuditLogOptions, readAuditLog } from '../../src/audit/index.ts';
import { failure } from '../failure.ts';
import { all, entryOf, linesOf } from './logs.ts';

const entries = [entryOf(1, 'read ü/😀'), entryOf(2, `read ${'a}'.repeat(9000)}`), entryOf(3)];
const each = (wrap: (line: string) => string): Buffer =>
  Buffer.from(entries.map(entry => `${wrap(JSON.stringify(entry))}\n`).join(''));
const plain = each(line => line);
const utf16 = (): Buffer => Buffer.from(`\ufeff${each(line => `${line}\r`)}`, 'utf16le');
const time = '2026-01-01T00:00:00.123456789Z';
/** Container runtimes cut a line after 16 KiB. */
const inParts = (line: string, wrap: (part: string, isLast: boolean) => string): string =>
  (line.match(/.{1,16384}/gsu) ?? []).map((part, n, { length }) => wrap(part, n === length - 1)).join('\n');
const cri = each(line => inParts(line, (part, isLast) => `${time} stdout ${isLast ? 'F' : 'P'} ${part}`));

/** Fills one buffer again and again, as a loop over `read` does. */
function* inPieces(bytes: Buffer, size: number): Generator<Uint8Array> {
  const buffer = Buffer.alloc(size);
  for (let at = 0; at < bytes.length; at += size) yield buffer.subarray(0, bytes.copy(buffer, 0, at));
}

async function read(text: string, options?: AuditLogOptions) {
  const skipped: string[] = [];
  const log = readAuditLog(Buffer.from(text), {
    ...options,
    onEvent: ({ line, reason }) => skipped.push(`${line} ${reason}`),
  });
  const ids = (await all(log)).map(({ request }) => Number(request.id));
  expect(log.counts).toEqual({ entries: ids.length, skipped: skipped.length });
  return { ids, skipped };
}

it.each(
  Object.entries({
    'plain lines': plain,
    'no last newline': plain.subarray(0, -1),
    'BOMs, CRLF and empty lines': each(line => `\ufeff${line}\r\n\r`),
    'UTF-16': utf16(),
    'UTF-16BE without a BOM': utf16().swap16().subarray(2),
    gzip: gzipSync(plain),
    'gzip of UTF-16': gzipSync(utf16()),
    'a prefix with JSON in it': each(line => `@cee:{"type":"vault"}${line}`),
    syslog: each(line => `<38>1 ${time} host vault 7 - [a b="}"] ${line}#012`),
    'Compose with colours': each(line => `\x1b[36mbao-1 |\x1b[0m ${line}`),
    journald: each(line => JSON.stringify({ _PID: '7', MESSAGE: line })),
    'a shipper': each(line => JSON.stringify({ log: line, stream: 'stdout' })),
    'a shipper that parses': each(line => `{"host":"a","event":${line}}`),
    Docker: each(line => inParts(`${line}\n`, log => JSON.stringify({ log, stream: 'stdout', time }))),
    containerd: cri,
  }),
)('reads %s, in pieces of any size', async (_, bytes) => {
  const property = fc.asyncProperty(fc.integer({ min: 99, max: 40_000 }), async size => {
    const log = readAuditLog(inPieces(bytes, size));
    expect(await all(log)).toEqual(entries);
    expect(log.counts).toEqual({ entries: 3, skipped: 0 });
  });
  await fc.assert(property, { numRuns: 5, examples: [[99]] });
});

it.each([1, 2, 3, 1000])('reads joined gzip files and split characters in pieces of %i', async size => {
  const line = Buffer.from(`${JSON.stringify(entries[0])}\n`);
  for (const one of [line, gzipSync(line), Buffer.from(`${line}`, 'utf16le')])
    expect(await all(readAuditLog(inPieces(Buffer.concat([one, one, one]), size)))).toEqual(
      Array(3).fill(entries[0]),
    );
});

it('reports other lines, the remains of a crash and a cut end by their numbers', async () => {
  const cut = linesOf(9).slice(0, 80);
  const text = `==> started\n${linesOf(1)}{"@level":"info"}\nnull\n${cut}\n${cut}${linesOf(2)}${cut}`;
  expect(await read(text)).toEqual({
    ids: [1, 2],
    skipped: ['1 not-an-entry', '3 not-an-entry', '4 not-an-entry', '5 damaged', '6 damaged', '7 cut'],
  });
});

it('takes a line that journalctl left out for a loss', async () => {
  expect(await read(`${linesOf(1)}{"_PID":"7","MESSAGE":null}\n`)).toEqual({
    ids: [1],
    skipped: ['2 too-long'],
  });
});

it('joins the parts of a line around a line of the other stream', async () => {
  const text = `${cri}`.split('\n').toSpliced(2, 0, `${time} stderr F [INFO] core: unsealed`).join('\n');
  expect(await read(text)).toEqual({ ids: [1, 2, 3], skipped: ['3 not-an-entry'] });
});

it('skips a line one byte above the limit, also one that comes in parts', async () => {
  const maxLineBytes = linesOf(1).length - 1;
  expect(await read(linesOf(1, 10, 2), { maxLineBytes })).toEqual({ ids: [1, 2], skipped: ['2 too-long'] });
  expect(await read(`${cri}`, { maxLineBytes: 17_000 })).toEqual({ ids: [1, 3], skipped: ['3 too-long'] });
});

it.each(['', 'canary\n', '{"type":"request","canary":1}', '{"canary'])(
  'refuses %j without quoting it',
  async text => {
    const events: unknown[] = [];
    const error = await failure(
      all(readAuditLog(Buffer.from(text), { onEvent: event => events.push(event) })),
    );
    expect(error.message).toMatch(/^source: (?:is empty|has no audit entry in 1 line);/);
    expect(JSON.stringify([error, error.cause, events])).not.toContain('canary');
  },
);

it.each([
  ['cut', gzipSync(plain, { finishFlush: constants.Z_SYNC_FLUSH })],
  ['damaged', Buffer.concat([gzipSync(plain).subarray(0, -8), Buffer.alloc(8)])],
])('yields what a %s gzip file has, and then throws', async (_, bytes) => {
  const log = readAuditLog(bytes);
  await expect(all(log)).rejects.toThrow('cut off or damaged');
  expect(log.counts.entries).toBe(3);
});

it('reads Web streams with progress, and closes a source when the loop ends', async () => {
  const progress: unknown[] = [];
  await all(readAuditLog(new Blob([`${plain}`]).stream(), { onProgress: one => progress.push(one) }));
  expect(progress.at(-1)).toEqual({ done: plain.length });
  const source = new Readable({ read: () => void source.push(plain) });
  for await (const _ of readAuditLog(source)) break;
  await expect.poll(() => source.destroyed).toBe(true);
});

it('stops waiting for a silent source when the signal fires', async () => {
  const log = readAuditLog(new ReadableStream(), { signal: AbortSignal.timeout(1) });
  expect(await failure(all(log))).toMatchObject({ code: 'ABORTED' });
});

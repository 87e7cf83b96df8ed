import { Readable } from 'node:stream';
import { constants, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { readAuditLog } from '../../../src/audit/index.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { notUtf8, otherEncodings } from '../../support/encodings.ts';
import { failure } from '../../support/failure.ts';
import { captureWarnings } from '../../support/process-warnings.ts';
import { patiently } from '../node/loopback.ts';
import { all, entryOf, linesOf, read } from './logs.ts';

const entries = [entryOf(1, 'read ü/😀'), entryOf(2, `read ${'a}'.repeat(9000)}`), entryOf(3)];
const each = (wrap: (line: string) => string): Buffer =>
  Buffer.from(entries.map(entry => `${wrap(JSON.stringify(entry))}\n`).join(''));
const plain = each(line => line);
const time = '2026-01-01T00:00:00.123456789Z';
/** Container runtimes cut a line after 16 KiB. */
const inParts = (line: string, wrap: (part: string, isLast: boolean) => string): string =>
  (line.match(/.{1,16384}/gsu) ?? []).map((part, n, { length }) => wrap(part, n === length - 1)).join('\n');
const cri = each(line => inParts(line, (part, isLast) => `${time} stdout ${isLast ? 'F' : 'P'} ${part}`));

/** Reuses one buffer for every chunk, as a loop over `read` does. */
function* inPieces(bytes: Buffer, size: number): Generator<Uint8Array> {
  const buffer = Buffer.alloc(size);
  for (let at = 0; at < bytes.length; at += size) yield buffer.subarray(0, bytes.copy(buffer, 0, at));
}

it.each(
  Object.entries({
    'plain lines': plain,
    'lines without a final newline': plain.subarray(0, -1),
    'BOMs, CRLF and empty lines': each(line => `\ufeff${line}\r\n\r`),
    gzip: gzipSync(plain),
    'a prefix with JSON in it': each(line => `@cee:{"type":"vault"}${line}`),
    syslog: each(line => `<38>1 ${time} host vault 7 - [a b="}"] ${line}#012`),
    'Compose with colours': each(line => `\x1b[36mbao-1 |\x1b[0m ${line}`),
    journald: each(line => JSON.stringify({ _PID: '7', MESSAGE: line })),
    'JSON records of a log shipper': each(line => JSON.stringify({ log: line, stream: 'stdout' })),
    'entries that a log shipper has parsed': each(line => `{"host":"a","event":${line}}`),
    Filebeat: each(message => JSON.stringify({ log: { offset: 0, file: { path: '/a' } }, message })),
    'a record with other text in `log`': each(message => JSON.stringify({ log: 'a'.repeat(5000), message })),
    Logstash: each(message => JSON.stringify({ message, event: { original: message } })),
    'Loki, from logcli': each(line => JSON.stringify({ labels: { job: 'vault' }, line, timestamp: time })),
    'Loki, around a record of Docker': each(line => JSON.stringify({ line: JSON.stringify({ log: line }) })),
    Splunk: each(_raw =>
      JSON.stringify({ preview: false, result: { _raw, 'auth.accessor': 'hmac-sha256:0' } }),
    ),
    'Elastic, a hit on each line': each(message => JSON.stringify({ _index: 'a', _source: { message } })),
    'Elastic, parsed': each(line => `{"_index":"a","_source":{"vault":{"audit":${line}}}}`),
    'CloudWatch, exported to S3': each(line => `${time} ${line}`),
    Docker: each(line => inParts(`${line}\n`, log => JSON.stringify({ log, stream: 'stdout', time }))),
    containerd: cri,
  }),
)('readAuditLog reads %s, in chunks of any size', async (_, bytes) => {
  const property = fc.property(fc.integer({ min: 99, max: 40_000 }), async size => {
    const log = readAuditLog(inPieces(bytes, size));
    expect(await all(log)).toEqual(entries);
    expect(log.counts).toEqual({ entries: 3, skipped: 0 });
  });
  await fc.assert(property, { numRuns: 5, examples: [[99]] });
});

it.each([1, 2, 3, 1000])(
  'readAuditLog reads concatenated plain and gzip files in %i-byte chunks',
  async size => {
    const line = Buffer.from(`${JSON.stringify(entries[0])}\n`);
    for (const one of [line, gzipSync(line)])
      expect(await all(readAuditLog(inPieces(Buffer.concat([one, one, one]), size)))).toEqual(
        Array(3).fill(entries[0]),
      );
  },
);

it.each(otherEncodings)('readAuditLog rejects a log in %s, also as gzip', async (_, encode) => {
  const bytes = encode(`${linesOf(1)}${JSON.stringify(entryOf(2, 'read grüße'))}\n${linesOf(3)}`);
  for (const source of [bytes, gzipSync(bytes), inPieces(bytes, 1)])
    await expect(all(readAuditLog(source))).rejects.toThrow(`source: ${notUtf8}`);
});

it.each(otherEncodings)('readAuditLog reports an appended entry in %s as damaged', async (_, encode) => {
  const bytes = Buffer.concat([plain, encode(JSON.stringify(entryOf(4, 'read grüße'))), Buffer.from('\n')]);
  const events: unknown[] = [];
  expect(await all(readAuditLog(bytes, { onEvent: event => events.push(event) }))).toEqual(entries);
  expect(events).toMatchObject([{ line: 4, reason: 'damaged' }]);
});

it('readAuditLog reads an entry with a real U+FFFD, and an intact entry after a prefix that is not UTF-8', async () => {
  const entry = entryOf(1, 'read \ufffd');
  const bytes = Buffer.concat([
    Buffer.from(`${JSON.stringify(entry)}\n`),
    Buffer.from(`Mär ${linesOf(2)}`, 'latin1'),
  ]);
  expect(await all(readAuditLog(bytes))).toEqual([entry, entryOf(2)]);
});

it('readAuditLog reports non-entries, partial entries and a truncated last line with their line numbers', async () => {
  const cut = linesOf(9).slice(0, 80);
  const text = `==> started\n${linesOf(1)}{"@level":"info"}\nnull\n${cut}\n${cut}${linesOf(2)}${cut}`;
  expect(await read(text)).toEqual({
    ids: [1, 2],
    skipped: ['1 not-an-entry', '3 not-an-entry', '4 not-an-entry', '5 damaged', '6 damaged', '7 cut'],
  });
});

it('readAuditLog skips a journalctl record whose MESSAGE is null, with the reason "too-long"', async () => {
  expect(await read(`${linesOf(1)}{"_PID":"7","MESSAGE":null}\n`)).toEqual({
    ids: [1],
    skipped: ['2 too-long'],
  });
});

it('readAuditLog reassembles an entry that a CRI container log has split around a line of stderr', async () => {
  const text = `${cri}`.split('\n').toSpliced(2, 0, `${time} stderr F [INFO] core: unsealed`).join('\n');
  expect(await read(text)).toEqual({ ids: [1, 2, 3], skipped: ['3 not-an-entry'] });
});

it('readAuditLog skips a line that exceeds maxLineBytes, even if it arrives in parts', async () => {
  const maxLineBytes = linesOf(1).length - 1;
  expect(await read(linesOf(1, 10, 2), { maxLineBytes })).toEqual({ ids: [1, 2], skipped: ['2 too-long'] });
  expect(await read(`${cri}`, { maxLineBytes: 17_000 })).toEqual({ ids: [1, 3], skipped: ['3 too-long'] });
});

it.each(['', 'canary\n', '{"type":"request","canary":1}', '{"canary'])(
  'readAuditLog rejects the input %j, and its error does not quote the input',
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
  ['truncated', gzipSync(plain, { finishFlush: constants.Z_SYNC_FLUSH })],
  ['damaged', Buffer.concat([gzipSync(plain).subarray(0, -8), Buffer.alloc(8)])],
])('readAuditLog yields the readable entries of a %s gzip file, then throws', async (_, bytes) => {
  const log = readAuditLog(bytes);
  await expect(all(log)).rejects.toThrow('cut off or damaged');
  expect(log.counts.entries).toBe(3);
});

it('readAuditLog calls onProgress for a Web stream, and destroys an input stream when the caller stops iterating', async () => {
  const progress: unknown[] = [];
  await all(readAuditLog(new Blob([`${plain}`]).stream(), { onProgress: one => progress.push(one) }));
  expect(progress.at(-1)).toEqual({ done: plain.length });
  const source = new Readable({ read: () => void source.push(plain) });
  for await (const _ of readAuditLog(source)) break;
  await expect.poll(() => source.destroyed, patiently).toBe(true);
});

it('readAuditLog stops waiting for a stalled input stream when the signal aborts', async () => {
  const log = readAuditLog(new ReadableStream(), { signal: AbortSignal.timeout(1) });
  expect(await failure(all(log))).toMatchObject({ code: 'ABORTED' });
});

const lines = entries.map(entry => JSON.stringify(entry));

it.each(
  Object.entries({
    'Loki, query_range': { data: { result: [{ stream: {}, values: lines.map(line => ['1', line]) }] } },
    'Loki, from Grafana': lines.map(line => ({ line, timestamp: '1', fields: {} })),
    'Splunk, search results': { preview: false, results: lines.map(_raw => ({ _raw, _time: time })) },
    'Elastic, _search': { hits: { hits: lines.map(message => ({ _id: 'a', _source: { message } })) } },
    'CloudWatch, filter-log-events': { events: lines.map(message => ({ timestamp: 1, message })) },
    'CloudWatch, Logs Insights': { results: lines.map(value => [{ field: '@message', value }]) },
  }),
)('readAuditLog reads the export of %s, on one line or indented', async (_, document) => {
  for (const indent of [0, 2]) {
    const { ids, skipped } = await read(JSON.stringify(document, null, indent));
    expect(ids).toEqual([1, 2, 3]);
    expect(skipped.filter(one => !one.endsWith('not-an-entry'))).toEqual([]);
  }
});

it('readAuditLog reads CloudWatch records joined without a newline, and reports a truncated record', async () => {
  const text = lines.map(message => JSON.stringify({ logEvents: [{ id: 'a', message }] })).join('');
  expect(await read(text)).toEqual({ ids: [1, 2, 3], skipped: [] });
  expect(await read(text.slice(0, -40))).toEqual({ ids: [1, 2], skipped: ['1 damaged'] });
});

it('readAuditLog reads a line that journalctl has written as an array of bytes', async () => {
  const MESSAGE = [...Buffer.from(JSON.stringify(entryOf(1, 'read a\x7f')))];
  expect(await read(`${JSON.stringify({ MESSAGE })}\n`)).toEqual({ ids: [1], skipped: [] });
});

it('readAuditLog reports a partial entry as damaged, after a complete entry or inside a JSON export', async () => {
  const cut = linesOf(9).slice(0, 60);
  expect(await read(`${lines[0]}${cut}\n${JSON.stringify({ events: [lines[2], cut] })}\n`)).toEqual({
    ids: [1, 3],
    skipped: ['1 damaged', '2 damaged'],
  });
});

it('readAuditLog does not yield a forged entry embedded in the request path of a truncated entry', async () => {
  const forged = JSON.stringify(entryOf(2, `read ${linesOf(7).trim()}`)).slice(0, -5);
  expect(await read(`${linesOf(1)}${forged}\n`)).toEqual({ ids: [1], skipped: ['2 damaged'] });
});

it.each([
  ['28b52ffd0058', 'zstd -dc'],
  ['fd377a585a00', 'xz -dc'],
  ['425a6839314159', 'bzip2 -dc'],
  ['04224d186440', 'lz4 -dc'],
  ['504b0304140000000800', 'unzip -p'],
  ['4c504b5348485248', 'journalctl'],
])('readAuditLog rejects a file with the magic bytes %s, and suggests %s', async (magic, command) => {
  const bytes = Buffer.concat([Buffer.from(magic, 'hex'), plain]);
  const error = await failure(all(readAuditLog(inPieces(bytes, 3))));
  expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringContaining(command) });
});

it('readAuditLog rejects pretty-printed entries, and suggests jq -c to convert them', async () => {
  await expect(read(JSON.stringify(entryOf(1), null, 2))).rejects.toThrow('jq -c . FILE');
});

it.each([
  ['a shortened line', `${linesOf(2).slice(0, 80)}\n`.repeat(2), true],
  ['concatenated lines', linesOf(2).trim() + linesOf(3), true],
  ['a line that is too long', `${'a'.repeat(2000)}\n`, true],
  ['a truncated last line', '{"ti', true],
  ["the server's own log", 'core: post-unseal setup complete\n', false],
])(
  'with onEvent, leastPolicy marks its policy "Incomplete" only if entries may be missing: a log with %s',
  async (_, text, isIncomplete) => {
    const log = readAuditLog(Buffer.from(linesOf(1) + text), { maxLineBytes: 1000, onEvent() {} });
    const policy = await leastPolicy(log);
    expect(policy.startsWith('# Incomplete')).toBe(isIncomplete);
    expect(policy).toContain('can allow more than the one that it replaces');
  },
);

it.each([
  ['a shortened line', `${linesOf(2).slice(0, 80)}\n`],
  ['a line that is too long', `${'a'.repeat(2000)}\n`],
])('without onEvent, a query of a log with %s throws', async (_, text) => {
  const log = readAuditLog(Buffer.from(linesOf(1) + text + linesOf(3)), { maxLineBytes: 1000 });
  await expect(leastPolicy(log)).rejects.toThrow(/line 2: .*pass onEvent/);
});

it('without onEvent, a live log whose last line is cut is read, with a warning', async () => {
  const warnings = captureWarnings();
  expect(await leastPolicy(readAuditLog(Buffer.from(`${linesOf(1)}{"ti`)))).toMatch(/^# Incomplete/);
  expect(warnings).toEqual([expect.stringContaining('ends inside an entry, at line 2')]);
});

const forged = JSON.stringify(linesOf(7).trim());

it.each([
  ["the server's own log", `${time} [TRACE] core: completed_request: request_path=${forged}`],
  [
    "the server's own log in JSON",
    `{"@level":"trace","@message":"completed_request","request_path":${forged}}`,
  ],
  ['the end of a line that was split', `1,"path":${forged},"remote_address":"192.0.2.1"}}`],
  ['the JSON keys at the end of a split line', `{${forged}:1}},"remote_address":"192.0.2.1"}}`],
  [
    'an entry without a path in a record',
    `{"_source":{"time":"${time}","type":"request","request":{"operation":"read","headers":{"user-agent":[${forged}]}}}}`,
  ],
])('readAuditLog does not parse client-supplied text in %s as an entry', async (_, line) => {
  expect((await read(`${linesOf(1)}${line}\n`)).ids).toEqual([1]);
});

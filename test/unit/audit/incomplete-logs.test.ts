import { expect, it } from 'vitest';
import { entryOf, linesOf, read } from './logs.ts';

const lines = [1, 2, 3].map(n => JSON.stringify(entryOf(n, `read a]}"{${n}`)));
const hole = '\0'.repeat(300);

async function losses(text: string) {
  const { ids, skipped } = await read(text);
  return { ids, losses: skipped.filter(one => !one.endsWith('not-an-entry')) };
}

it.each(
  Object.entries({
    CloudWatch: JSON.stringify({ events: lines.map(message => ({ message, timestamp: 1 })) }, null, 4),
    'an array, with CRLF': JSON.stringify(lines, null, '\t').replaceAll('\n', '\r\n'),
    'a record on each line': `{"results": [\n${lines.map(_raw => JSON.stringify({ _raw })).join(',\n')}]}`,
  }),
)('readAuditLog reports data loss for a JSON export truncated after any line: %s', async (_, text) => {
  expect(await losses(`${text}\n${text}`)).toEqual({ ids: [1, 2, 3, 1, 2, 3], losses: [] });
  const all = text.split('\n');
  for (let count = all.findIndex(line => line.includes('time')) + 1; count < all.length; count++) {
    const head = all.slice(0, count).join('\n');
    for (const end of ['', '\n']) expect((await losses(head + end)).losses).toEqual([`${count} cut`]);
    expect((await losses(`${head}\n${text}\n`)).losses).toEqual([`${count + all.length} cut`]);
  }
});

it('readAuditLog reports data loss for an indented JSON export whose first lines are missing', async () => {
  const text = JSON.stringify({ events: lines.map(message => ({ message })) }, null, 2);
  expect((await losses(text.split('\n').slice(5).join('\n'))).losses).not.toEqual([]);
});

it('readAuditLog yields an entry once if a record of an indented JSON export contains it twice', async () => {
  const both = [...lines, JSON.stringify(entryOf(3, 'read a', { type: 'response' }))];
  const hits = both.map(message => ({ _source: { message, event: { original: message } } }));
  expect(await losses(JSON.stringify({ hits }, null, 2))).toEqual({ ids: [1, 2, 3, 3], losses: [] });
});

it.each([
  ['NUL bytes before an entry', hole + linesOf(2)],
  ['NUL bytes on a line of their own', `${hole}\n${linesOf(2)}`],
  ['NUL bytes that a shipper has passed on', `${JSON.stringify({ message: hole + lines[1] })}\n`],
  ['the first bytes of an entry before another', `{"time":"202${linesOf(2)}`],
  ['the first bytes of an entry behind a prefix', `vault: {"error":"pe\n${linesOf(2)}`],
  [
    'the first bytes of an entry in a record',
    `${JSON.stringify({ message: '{"time":"202' })}\n${linesOf(2)}`,
  ],
  ['the first bytes of a record', `{"@timestamp":"2026","log":{"off\n${linesOf(2)}`],
])('readAuditLog reports damage in the middle of a log: %s', async (_, text) => {
  expect(await read(linesOf(1) + text)).toEqual({ ids: [1, 2], skipped: ['2 damaged'] });
});

it('readAuditLog reports data loss for a line that has only the start or the end of an entry', async () => {
  const line = JSON.stringify(
    entryOf(9, 'read a', { request: { remote_port: 4711, data: { keys: [], options: {} } } }),
  );
  for (let length = 1; length < line.length; length++) {
    expect((await losses(`${line.slice(0, length)}\n${linesOf(1)}`)).losses, `${length}`).not.toEqual([]);
    expect((await losses(`${line.slice(-length)}\n${linesOf(1)}`)).losses, `${length}`).toEqual([
      '1 damaged',
    ]);
  }
  expect((await read(`* permission denied\\n\\n"}\n${linesOf(1)}`)).skipped).toEqual(['1 damaged']);
});

it('readAuditLog accepts the NUL bytes that copytruncate leaves before the first line', async () => {
  for (const first of [linesOf(1), `${JSON.stringify({ log: linesOf(1) })}\n`])
    expect(await read(hole + first + linesOf(2))).toEqual({ ids: [1, 2], skipped: [] });
  expect(await read(`${hole}\n${linesOf(2)}`)).toEqual({ ids: [2], skipped: ['1 damaged'] });
});

it.each([
  '2026-01-01T00:00:00.000Z [WARN]  core: no TLS config found: ALPN=["raft_storage_v1"]',
  '2026-01-01T00:00:00.000Z [INFO]  storage.raft: creating Raft: config="&raft.Config{LocalID:\\"a\\"}"',
  '2026-01-01T00:00:00.000Z [TRACE] core: completed_request: client="a b" request_path=/v1/a}',
  '[INFO]  core: config={',
  '  | {"error":"unreachable"}',
  '  | }',
  'vault[7]: {"@level":"error","@message":"invalid character }"}',
  '{"@level":"info","@message":"cu',
])('readAuditLog skips the server log line %s as not-an-entry, not as damaged', async line => {
  expect(await read(`${line}\n${linesOf(1)}`)).toEqual({ ids: [1], skipped: ['1 not-an-entry'] });
});

it.each(['{', '[', '"}', '{"vault":', '{"type":"audit","entry":'])(
  'readAuditLog reads entries whose lines have the JSON-like prefix `%s`, and reports no damage',
  async prefix => {
    expect(await read(prefix + linesOf(1) + prefix + linesOf(2))).toEqual({ ids: [1, 2], skipped: [] });
  },
);

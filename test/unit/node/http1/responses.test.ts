// @module-tag heavy

import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { buildResponse } from './build-response.ts';
import { readByNode, readByOurs } from './read-both.ts';

/** The number of generated responses; 1,000,000 take about five minutes. */
const count = Number(process.env['VAULT_LIFECYCLE_RESPONSES'] ?? 4000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);

/** Everything that `node:http` accepts and the package's parser rejects, and why. */
const reasons: Readonly<Record<string, string>> = {
  'has a status line or a header that is not valid':
    'node:http accepts empty lines before the status, and other versions',
  'has a line that does not end with CR LF': 'others read such a line as two, or two as one',
  'changes or ends the protocol': 'the client did not request an upgrade',
  'has a "content-length" that is not one number': 'node:http accepts lengths above 2^53',
  'has both a "content-length" and chunks': 'node:http treats an empty "transfer-encoding" as absent',
  'has a "transfer-encoding" other than "chunked"':
    'the client did not request it; the body would have to be decoded',
  'has a chunk that is not valid': 'node:http accepts extensions and trailers outside the grammar',
  'is followed by unexpected bytes': 'it may be the response to another request',
};

/** What RFC 9112 lets a client accept, but `node:http` rejects. */
const beyondNode: Readonly<Record<string, RegExp>> = {
  'a folded line': /\r\n[\t ]/,
  'the same length twice': /content-length: *(\d+)(?:, ?|\r\n.*content-length: *)\1\b/is,
  'white space after the size of a chunk': /\r\n[\da-f]+(?:;[^\r]*)?[\t ]/i,
  'a tab after a length or a coding': /(?:content-length|transfer-encoding):[^\r]*\t *\r/i,
  'an empty coding in the list': /transfer-encoding: *\r/i,
};

test(`the HTTP/1 parser matches node:http on ${count} random responses, except for known differences in strictness (seed ${seed})`, async () => {
  const below = seededRandom(seed).int;
  const rejected = new Set<string>();
  let accepted = 0;
  for (let index = 0; index < count; index++) {
    const bytes = buildResponse(below);
    const method = below(10) === 0 ? 'HEAD' : 'GET';
    const cut = below(bytes.length);
    const pieces = [bytes.subarray(0, cut), bytes.subarray(cut)].filter(piece => piece.length > 0);
    const [ours, nodes] = [await readByOurs(pieces, method), await readByNode(pieces, method)];
    if (!(ours instanceof Error)) {
      accepted += 1;
      if (isDeepStrictEqual(ours, nodes)) continue;
      const isBeyond = Object.values(beyondNode).some(pattern => pattern.test(bytes.toString('latin1')));
      if (nodes instanceof Error && isBeyond) continue;
    } else {
      if (nodes instanceof Error) continue;
      const problem = ours.message.replace('the response ', '');
      rejected.add(problem);
      if (problem in reasons) continue;
    }
    expect
      .soft(ours, `response ${index}: ${method} ${JSON.stringify(bytes.toString('latin1'))}`)
      .toEqual(nodes);
  }
  expect(accepted).toBeGreaterThan(count / 4);
  if (count >= 1_000_000) expect([...rejected].sort()).toEqual(Object.keys(reasons).sort());
}, 3_600_000);

const head = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n';
const chunked = `${head}Transfer-Encoding: chunked\r\n\r\n`;
const zeros = '0'.repeat(20);
const complete = { status: 200, text: '{"a":"é"}', type: 'application/json' };

describe.each([
  ['with Content-Length', `${head}Content-Length: 10\r\n\r\n{"a":"é"}`],
  ['in chunks', `${head}Transfer-Encoding: chunked\r\n\r\n7\r\n{"a":"\u00c3\r\n3\r\n\u00a9"}\r\n0\r\n\r\n`],
  [
    'with two Keep-Alive headers',
    `${head}Keep-Alive: timeout=5\r\nKeep-Alive: max=9\r\nContent-Length: 10\r\n\r\n{"a":"é"}`,
  ],
  ['with chunk extensions', `${chunked}a;b ; c = d;e="f;\\"g"\r\n{"a":"é"}\r\n0;last\r\n\r\n`],
  ['with trailers', `${chunked}A\r\n{"a":"é"}\r\n0\r\nX-Sum: 1\r\nContent-Type: ignored\r\n\r\n`],
  ['with long chunk sizes', `${chunked}${zeros}a\r\n{"a":"é"}\r\n${zeros}\r\n\r\n`],
  ['with a zero-padded Content-Length', `${head}Content-Length: ${zeros}10\t\r\n\r\n{"a":"é"}`],
  ['with a duplicate Content-Length', `${head}Content-Length: 10, 10\r\nContent-Length: 10\r\n\r\n{"a":"é"}`],
  [
    'with folded lines and no reason',
    'HTTP/1.1 200\r\nContent-Type:\r\n application/json\r\nContent-Length:\r\n\t10\r\n\r\n{"a":"é"}',
  ],
  ['after a 100', `HTTP/1.1 100 Continue\r\n\r\n${head}Content-Length: 10\r\n\r\n{"a":"é"}`],
])('a response %s', (_how, text) => {
  const bytes = text.includes('\u00c3') ? Buffer.from(text, 'latin1') : Buffer.from(text);

  test('parses identically when split at any byte, and byte by byte', async () => {
    for (let cut = 1; cut < bytes.length; cut++) {
      expect(await readByOurs([bytes.subarray(0, cut), bytes.subarray(cut)], 'GET')).toEqual(complete);
    }
    expect(
      await readByOurs(
        [...bytes].map(byte => Buffer.from([byte])),
        'GET',
      ),
    ).toEqual(complete);
  });

  test('fails with ECONNRESET when truncated at any byte', async () => {
    for (let end = 0; end < bytes.length; end++) {
      expect(await readByOurs([bytes.subarray(0, end)], 'GET')).toMatchObject({ code: 'ECONNRESET' });
    }
  });
});

test('a body without Content-Length ends when the connection closes', async () => {
  const bytes = [...Buffer.from(`${head}\r\n{"a":"é"}`)].map(byte => Buffer.of(byte));
  expect(await readByOurs(bytes, 'GET')).toEqual(complete);
});

test.each([
  ['two different Content-Length values', `${head}Content-Length: 1\r\nContent-Length: 10\r\n\r\n1`],
  [
    'both Content-Length and chunked encoding',
    `${head}Content-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n`,
  ],
  ['a chunk that is longer than its size', `${chunked}1\r\n12\r\n0\r\n\r\n`],
  ['a chunk size that overflows', `${chunked}${'f'.repeat(300)}\r\n`],
  ['a line feed in a chunk extension', `${chunked}1;a="\n"\r\n1\r\n0\r\n\r\n`],
  ['an endless chunk extension', `${chunked}1;${'a'.repeat(20_000)}`],
  ['endless trailers', `${chunked}0\r\n${'A: b\r\n'.repeat(4000)}`],
])('a response with %s is rejected with INVALID_HTTP', async (_what, text) => {
  expect(await readByOurs([Buffer.from(text)], 'GET')).toMatchObject({ code: 'INVALID_HTTP' });
});

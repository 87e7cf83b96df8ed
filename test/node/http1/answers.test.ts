import { isDeepStrictEqual } from 'node:util';
import { describe, expect, test } from 'vitest';
import { seededRandom } from '../../../src/testing/controls/seeded-random.ts';
import { makeAnswer } from './make-answer.ts';
import { readByNode, readByOurs } from './read-both.ts';

/** How many answers are made; 1,000,000 take about five minutes. */
const count = Number(process.env['VAULT_LIFECYCLE_ANSWERS'] ?? 4000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);

/** All that `node:http` reads and we refuse, and why. */
const reasons: Readonly<Record<string, string>> = {
  'has a status line or a header that is not valid':
    'it takes folded lines, empty lines before the status, and a status without a space after it',
  'has a line that does not end with CR LF': 'others read such a line as two, or two as one',
  'changes or ends the protocol': 'nobody asked for that',
  'has two headers "transfer-encoding"': 'others look at one of them only',
  'has a "content-length" that is no number': 'it takes more than 15 digits, which no answer needs',
  'has both a "content-length" and chunks': 'it takes an empty "transfer-encoding" for none',
  'has a "transfer-encoding" other than "chunked"':
    'nobody asked for that; the body would have to be decoded',
  'has neither a "content-length" nor chunks': 'the body ends with the connection and may have been cut off',
  'has a chunk that is not valid': 'it takes extensions, trailers and more zeros than anyone sends',
  'is followed by bytes that nobody asked for': 'it may be the answer to something else',
};

test(`of ${count} answers, ours accepts none that node:http refuses, and reads the others alike (seed ${seed})`, async () => {
  const below = seededRandom(seed).int;
  const refused = new Set<string>();
  let accepted = 0;
  for (let index = 0; index < count; index++) {
    const bytes = makeAnswer(below);
    const method = below(10) === 0 ? 'HEAD' : 'GET';
    const cut = below(bytes.length);
    const pieces = [bytes.subarray(0, cut), bytes.subarray(cut)].filter(piece => piece.length > 0);
    const [ours, nodes] = [await readByOurs(pieces, method), await readByNode(pieces, method)];
    if (!(ours instanceof Error)) {
      accepted += 1;
      if (isDeepStrictEqual(ours, nodes)) continue;
    } else {
      if (nodes instanceof Error) continue;
      const problem = ours.message.replace('the answer ', '');
      refused.add(problem);
      if (problem in reasons) continue;
    }
    expect
      .soft(ours, `answer ${index}: ${method} ${JSON.stringify(bytes.toString('latin1'))}`)
      .toEqual(nodes);
  }
  expect(accepted).toBeGreaterThan(count / 4);
  if (count >= 1_000_000) expect([...refused].sort()).toEqual(Object.keys(reasons).sort());
}, 3_600_000);

const head = 'HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n';
const whole = { status: 200, text: '{"a":"é"}', type: 'application/json' };

describe.each([
  ['with a length', `${head}Content-Length: 10\r\n\r\n{"a":"é"}`],
  ['in chunks', `${head}Transfer-Encoding: chunked\r\n\r\n7\r\n{"a":"\u00c3\r\n3\r\n\u00a9"}\r\n0\r\n\r\n`],
  [
    'with two lines Keep-Alive',
    `${head}Keep-Alive: timeout=5\r\nKeep-Alive: max=9\r\nContent-Length: 10\r\n\r\n{"a":"é"}`,
  ],
  ['after a 100', `HTTP/1.1 100 Continue\r\n\r\n${head}Content-Length: 10\r\n\r\n{"a":"é"}`],
])('an answer %s', (_how, text) => {
  const bytes = text.includes('\u00c3') ? Buffer.from(text, 'latin1') : Buffer.from(text);

  test('is the same wherever it is cut in two, and byte by byte', async () => {
    for (let cut = 1; cut < bytes.length; cut++) {
      expect(await readByOurs([bytes.subarray(0, cut), bytes.subarray(cut)], 'GET')).toEqual(whole);
    }
    expect(
      await readByOurs(
        [...bytes].map(byte => Buffer.from([byte])),
        'GET',
      ),
    ).toEqual(whole);
  });

  test('is cut off wherever the connection ends before it does', async () => {
    for (let end = 0; end < bytes.length; end++) {
      expect(await readByOurs([bytes.subarray(0, end)], 'GET')).toMatchObject({ code: 'ECONNRESET' });
    }
  });
});

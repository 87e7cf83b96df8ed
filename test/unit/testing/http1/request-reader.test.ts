// @module-tag heavy

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { ByteQueue, type ReadStep, RequestReader } from '../../../../src/testing/http1/index.ts';

const limits = { headBytes: 4096, bodyBytes: () => 10_000 };
const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 2000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 7);

/** Every step of a reader that is given these pieces and then the end. More than `most` steps is a loop. */
function stepsOf(pieces: readonly Uint8Array[]): ReadStep[] {
  const reader = new RequestReader(limits);
  const steps: ReadStep[] = [];
  const most = pieces.reduce((sum, piece) => sum + piece.length, 0) + pieces.length + 2;
  const drain = (): void => {
    for (let step = reader.next(); step !== undefined; step = reader.next()) {
      steps.push(step);
      if (steps.length > most) throw new Error('the reader does not stop');
    }
  };
  for (const piece of pieces) {
    reader.push(piece);
    drain();
  }
  const last = reader.end();
  if (last !== undefined) steps.push(last);
  return steps;
}

/** Reduces the steps to comparable values. */
function summarize(steps: readonly ReadStep[]): unknown[] {
  return steps.map(step => {
    switch (step?.kind) {
      case 'request':
        return [
          step.request.head.method,
          step.request.head.target,
          Buffer.from(step.request.body).toString('latin1'),
        ];
      case 'rejected':
        return [step.error.status, step.error.detail];
      case 'broken':
        return [step.text];
      default:
        return [step?.kind];
    }
  });
}

function cut(bytes: Buffer, places: readonly number[]): Buffer[] {
  const at = [...new Set(places.map(place => place % (bytes.length + 1)))].sort((a, b) => a - b);
  return [0, ...at].map((start, index) => bytes.subarray(start, at[index] ?? bytes.length));
}

const noise = fc.oneof(
  fc.constantFrom(
    '\r\n',
    '\n',
    '\r',
    ' ',
    '\t',
    ':',
    '\0',
    '\u00ff',
    '',
    '%zz',
    'a'.repeat(500),
    'HTTP/1.1',
    '{}',
  ),
  fc.string({ unit: 'binary', maxLength: 8 }),
);
const mostly = (...good: string[]): fc.Arbitrary<string> =>
  fc.oneof({ weight: 9, arbitrary: fc.constantFrom(...good) }, noise);
const startLines = fc
  .tuple(
    mostly('GET ', 'PUT ', 'LIST ', 'SCAN ', 'HEAD ', 'OPTIONS ', 'PRI ', 'CONNECT '),
    mostly('/v1/sys/leader', '*', '/v1/%41?a=b', 'http://x/v1/y', 'x:1'),
    mostly(' HTTP/1.1\r\n', ' HTTP/1.1\n', ' HTTP/1.0\r\n', ' HTTP/2.0\r\n'),
  )
  .map(parts => parts.join(''));
const headerLines = fc.array(
  fc
    .tuple(
      mostly(
        'X-A: b',
        'X-A : b',
        ' more',
        'Content-Length: 2',
        'Content-Length: 20000',
        'Content-Length: -1',
        'Transfer-Encoding: chunked',
        'Transfer-Encoding: gzip',
        'Expect: 100-continue',
        'Connection: close',
        'Host: x',
      ),
      mostly('\r\n', '\n'),
    )
    .map(parts => parts.join('')),
  { maxLength: 6, size: 'max' },
);
const bodies = fc.array(
  mostly(
    '{}',
    '2\r\n{}\r\n',
    '2;x=y\r\n{}\r\n',
    '0\r\n\r\n',
    '0\r\nX: y\r\n\r\n',
    'fffffffffffffff\r\n',
    '1',
    'aa',
  ),
  { maxLength: 6, size: 'max' },
);
/** Sequences of valid and nearly valid requests. */
const streams = fc
  .array(
    fc.tuple(startLines, fc.constantFrom('Host: x\r\n', ''), headerLines, mostly('\r\n', '\n'), bodies),
    {
      minLength: 1,
      maxLength: 3,
      size: 'max',
    },
  )
  .map(requests => Buffer.from(requests.flat(2).join(''), 'latin1'));

describe('RequestReader', () => {
  test('returns the same result wherever the bytes are split', async () => {
    await fc.assert(
      fc.property(streams, fc.array(fc.nat(), { maxLength: 6 }), (bytes, places) => {
        expect(summarize(stepsOf(cut(bytes, places)))).toEqual(summarize(stepsOf([bytes])));
      }),
      { numRuns: Math.min(trials, 20_000), seed },
    );
  });

  test('never throws and never loops on any input', { timeout: 3_600_000 }, async () => {
    const seen: Record<string, number> = {};
    await fc.assert(
      fc.property(streams, bytes => {
        const steps = stepsOf([bytes]);
        for (const step of steps) seen[step?.kind ?? ''] = (seen[step?.kind ?? ''] ?? 0) + 1;
        // Nothing is read after the first error.
        const bad = steps.findIndex(step => step?.kind === 'rejected' || step?.kind === 'broken');
        return bad === -1 || bad === steps.length - 1;
      }),
      { numRuns: trials, seed },
    );
    // The inputs reach every kind of step.
    expect(Object.keys(seen).sort()).toEqual(['broken', 'continue', 'rejected', 'request']);
  });

  test('parses a long request that arrives one byte at a time', () => {
    const bytes = Buffer.from(
      `PUT /v1/x HTTP/1.1\r\nHost: x\r\nX: ${'a'.repeat(4000)}\r\nContent-Length: 9000\r\n\r\n${'b'.repeat(9000)}`,
    );
    const steps = stepsOf([...bytes].map(byte => Uint8Array.of(byte)));
    expect(summarize(steps)).toEqual([['PUT', '/v1/x', 'b'.repeat(9000)]]);
  });

  test('returns a request as incomplete once its body exceeds the size limit, and reads no further', () => {
    const steps = stepsOf([
      Buffer.from(`PUT /v1/x HTTP/1.1\r\nHost: x\r\nContent-Length: 30000\r\n\r\n${'b'.repeat(30_000)}`),
    ]);
    expect(steps).toHaveLength(1);
    expect(steps[0]).toMatchObject({ kind: 'request', request: { complete: false } });
  });

  test('signals once that a 100 Continue is due, before it returns a request with Expect: 100-continue', () => {
    const head = 'PUT /v1/x HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n';
    expect(summarize(stepsOf([Buffer.from(head), Buffer.from('{}')]))).toEqual([
      ['continue'],
      ['PUT', '/v1/x', '{}'],
    ]);
  });

  test('rejects a chunked body that consists mostly of chunk extensions instead of data', () => {
    const chunk = `1;${'x'.repeat(2000)}\r\na\r\n`;
    const head = 'PUT /v1/x HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n';
    expect(summarize(stepsOf([Buffer.from(head + chunk.repeat(20))]))).toEqual([
      ['chunked encoding contains too much non-data'],
    ]);
  });
});

describe('ByteQueue', () => {
  test('returns the pushed bytes in order, in portions of any size', async () => {
    await fc.assert(
      fc.property(fc.array(fc.uint8Array({ maxLength: 40 })), fc.array(fc.nat(50)), (chunks, takes) => {
        const queue = new ByteQueue();
        const out: Buffer[] = [];
        const wanted = Buffer.concat(chunks);
        for (const [index, chunk] of chunks.entries()) {
          queue.push(chunk);
          // Views that were already returned must not change later.
          out.push(queue.take(takes[index] ?? 0));
        }
        out.push(queue.take(queue.length));
        expect(Buffer.concat(out)).toEqual(wanted);
        expect(queue.length).toBe(0);
      }),
      { numRuns: 500, seed },
    );
  });
});

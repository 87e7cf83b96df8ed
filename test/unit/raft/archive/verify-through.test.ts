import { describe, expect, it } from 'vitest';
import { isVaultError } from '../../../../src/core/index.ts';
import { SnapshotInvalidError, verifyThrough } from '../../../../src/raft/archive/index.ts';
import { fixture, inPieces } from './archives.ts';

const { bytes, sha256, unsealKey } = fixture('openbao-2.7');

interface Sink {
  readonly stream: WritableStream<Uint8Array>;
  readonly taken: Uint8Array[];
  ended: 'open' | 'closed' | 'aborted';
}

function sink(): Sink {
  const taken: Uint8Array[] = [];
  const own: Sink = {
    taken,
    ended: 'open',
    stream: new WritableStream({
      write: piece => {
        taken.push(piece);
      },
      close: () => {
        own.ended = 'closed';
      },
      abort: () => {
        own.ended = 'aborted';
      },
    }),
  };
  return own;
}

function streamOf(pieces: Iterable<Uint8Array>, failure?: Error): ReadableStream<Uint8Array> {
  const all = pieces[Symbol.iterator]();
  return new ReadableStream({
    pull(controller) {
      const { done, value } = all.next();
      if (!done) controller.enqueue(value);
      else if (failure === undefined) controller.close();
      else controller.error(failure);
    },
  });
}

describe('the verifyThrough transform stream', () => {
  it('passes a valid archive through unchanged, and closes the sink', async () => {
    const through = verifyThrough({ unsealKey });
    const to = sink();
    await streamOf(inPieces(bytes, 1000)).pipeThrough(through).pipeTo(to.stream);
    expect(Buffer.concat(to.taken).equals(bytes)).toBe(true);
    expect(to.ended).toBe('closed');
    expect(await through.verified).toMatchObject({ ok: true, sha256, sealedSums: 'opened' });
  });

  it('aborts the sink when the archive is truncated', async () => {
    const through = verifyThrough();
    const to = sink();
    const pipe = streamOf(inPieces(bytes.subarray(0, -1), 1000))
      .pipeThrough(through)
      .pipeTo(to.stream);
    await expect(pipe).rejects.toBeInstanceOf(SnapshotInvalidError);
    expect(to.ended).toBe('aborted');
    await expect(through.verified).rejects.toMatchObject({
      code: 'SNAPSHOT_INVALID',
      verdict: { problems: [{ code: 'truncated', within: 'gzip-trailer' }] },
    });
  });

  it('aborts the sink as soon as damage is seen', async () => {
    const damaged = bytes.slice();
    damaged[115] = (damaged[115] as number) ^ 1;
    const to = sink();
    const pipe = streamOf(inPieces(damaged, 500)).pipeThrough(verifyThrough()).pipeTo(to.stream);
    await expect(pipe).rejects.toSatisfy(error => isVaultError(error, 'SNAPSHOT_INVALID'));
    expect(to.ended).toBe('aborted');
    expect(to.taken.length).toBeLessThan(5);
  });

  it('propagates a source error', async () => {
    const failure = new Error('terminated');
    const to = sink();
    const through = verifyThrough();
    const pipe = streamOf(inPieces(bytes.subarray(0, 5000), 1000), failure)
      .pipeThrough(through)
      .pipeTo(to.stream);
    await expect(pipe).rejects.toBe(failure);
    await expect(through.verified).rejects.toBe(failure);
    expect(to.ended).toBe('aborted');
  });

  it('cancels the source when the reader cancels', async () => {
    const through = verifyThrough();
    let cancelled = false;
    const source = new ReadableStream<Uint8Array>({
      start: controller => controller.enqueue(bytes.slice(0, 1000)),
      cancel: () => {
        cancelled = true;
      },
    });
    const reader = source.pipeThrough(through).getReader();
    await reader.read();
    await reader.cancel(new Error('not wanted'));
    await expect(through.verified).rejects.toThrow('not wanted');
    expect(cancelled).toBe(true);
  });

  it('applies backpressure to the source', async () => {
    let pulled = 0;
    const source = new ReadableStream<Uint8Array>(
      {
        pull(controller) {
          controller.enqueue(bytes.subarray(pulled * 1000, pulled * 1000 + 1000));
          pulled++;
        },
      },
      { highWaterMark: 0 },
    );
    const reader = source.pipeThrough(verifyThrough()).getReader();
    await reader.read();
    await new Promise(resolve => setTimeout(resolve, 20));
    expect(pulled).toBeLessThan(6);
  });
});

it('the JSON of SnapshotInvalidError has the list of problems but not the rest of the verification result', async () => {
  const through = verifyThrough();
  const writer = through.writable.getWriter();
  writer.closed.catch(() => {});
  through.readable.getReader().closed.catch(() => {});
  await expect(writer.close()).rejects.toBeInstanceOf(SnapshotInvalidError);
  const error = await through.verified.catch((reason: unknown) => reason);
  expect(JSON.parse(JSON.stringify(error))).toEqual({
    name: 'SnapshotInvalidError',
    code: 'SNAPSHOT_INVALID',
    message: 'snapshot: the archive is empty; no data was received',
    retryable: false,
    problems: [{ code: 'empty', message: 'the archive is empty; no data was received' }],
  });
});

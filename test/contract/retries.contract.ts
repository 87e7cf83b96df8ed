import { beforeAll, describe, expect, it } from 'vitest';
import { responseError } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadySubject, sharedNode, startReady, unique } from './shared.ts';

describe('a value that is too large', () => {
  let subject: ReadySubject;
  beforeAll(async () => {
    subject = await sharedNode();
  });

  it('throws PAYLOAD_TOO_LARGE and is not retried', async () => {
    const mount = unique('large');
    await subject.root.sys.mounts.enable(mount, { type: 'kv' });
    const statuses: number[] = [];
    const vault = subject.connect({
      token: subject.rootToken,
      onEvent: event => event.type === 'response' && statuses.push(event.status),
    });
    const size = fact('tooLarge');
    const fields = Object.fromEntries(
      Array.from({ length: size.fields }, (_, n) => [`field-${n}`, 'x'.repeat(size.length)]),
    );
    const error = await responseError('PAYLOAD_TOO_LARGE', vault.kv1(mount).write('s', fields));
    expect(error.retryable).toBe(false);
    expect(statuses).toEqual([error.status]);
  }, 60_000);
});

describe('a cluster whose nodes are all sealed', () => {
  it('throws SEALED without backoff', async () => {
    const subject = await startReady({ nodes: 3 });
    try {
      for (const node of subject.nodes) await node.kill();
      for (const node of subject.nodes) await node.start();
      const retries: string[] = [];
      const vault = subject.connect({
        token: subject.rootToken,
        onEvent: event => event.type === 'retry' && event.delayMs > 0 && retries.push(event.code),
      });
      await responseError('SEALED', vault.sys.mounts.list());
      expect(retries).toEqual([]);
    } finally {
      await subject.stop();
    }
  });
});

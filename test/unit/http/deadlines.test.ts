import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { certificate } from '../../../src/engines/index.ts';
import { VaultClient, type VaultClientOptions } from '../../../src/index.ts';
import { loadConfig, secretCache } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const address = 'https://frozen.test';
const named = ` while waiting for ${address}`;

/** A client whose node never responds, or never accepts the connection. */
function frozenClient(options: Partial<VaultClientOptions>, connects = true) {
  const clock = new VirtualClock();
  const vault = new VaultClient({
    address,
    token: 'token',
    clock,
    transport: ({ signal, onUnsentAbort }) =>
      new Promise((_, reject) => {
        onTestFinished(() => reject(new Error('finished')));
        signal?.addEventListener('abort', () => {
          if (!connects) onUnsentAbort?.();
          reject(signal.reason);
        });
      }),
    retry: { attempts: 1 },
    ...options,
  });
  return { vault, clock };
}

type Call = (vault: VaultClient, signal: AbortSignal) => Promise<unknown>;
const write: Call = (vault, signal) => vault.write('a/b', {}, { signal });

test.for<[string, Call, object, string]>([
  ['a response', write, {}, `${named}; the server may still apply it`],
  ['a connection', write, {}, ` before it was sent${named}`],
  ['a probe', write, { namespace: 'team' }, named],
  ['the leader', write, { nodes: ['https://other.test'], reads: 'leader' }, named],
  ['the KV version', (vault, signal) => vault.secrets('a').get('b', { signal }), {}, named],
  ['a certificate', (vault, signal) => certificate(vault, { role: 'a', request: {}, signal }), {}, named],
  ['a cache', (vault, signal) => secretCache(vault).kv('a').get('b', { signal }), {}, named],
  [
    'a configuration',
    (vault, signal) => loadConfig(vault, { from: 'a/b', schema: z.object({}), signal }),
    {},
    named,
  ],
  ['its own headers', write, { headers: () => new Promise<never>(() => {}) }, ''],
])(
  'a deadline names only the nodes that held up a call that waits for %s',
  async ([what, call, options, text]) => {
    const { vault, clock } = frozenClient(options, what !== 'a connection');
    const deadline = new AbortController();
    const failing = failure(call(vault, deadline.signal));
    await clock.advance(500);
    deadline.abort(new DOMException('too late', 'TimeoutError'));
    const { code, cause, message } = await failing;
    expect([code, message.split('aborted by the caller')[1]]).toEqual(['ABORTED', text]);
    expect(cause).toBe(deadline.signal.reason);
  },
);

test.for([1000, 60_000])(
  'the timeout of a certificate names the node, with an operationMs of %i',
  async operationMs => {
    const { vault, clock } = frozenClient({});
    const failing = failure(certificate(vault, { role: 'a', request: {}, operationMs }));
    await clock.advance(30_000);
    expect(await failing).toMatchObject({ code: 'TIMEOUT', message: expect.stringContaining(address) });
  },
);

test('a configuration that starts with its fallback names the node that did not respond', async () => {
  const { vault, clock } = frozenClient({});
  const errors: unknown[] = [];
  const loading = loadConfig(vault, {
    from: 'a/b',
    schema: z.object({}),
    fallback: {},
    onError: error => errors.push(error),
  });
  await clock.advance(30_000);
  (await loading).close();
  expect(errors).toMatchObject([{ code: 'TIMEOUT', message: expect.stringContaining(address) }]);
});

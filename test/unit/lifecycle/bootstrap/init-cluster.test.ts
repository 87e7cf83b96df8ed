import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport, TransportResponse } from '../../../../src/http/transport.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { InitResultLostError, KeysNotHandedOverError } from '../../../../src/lifecycle/bootstrap/errors.ts';
import { initCluster } from '../../../../src/lifecycle/bootstrap/init-cluster.ts';
import type { InitResult } from '../../../../src/sys/routes.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { failureOf } from '../../../support/failure.ts';
import pgpKeys from '../../seal/fixtures/pgp-keys.json' with { type: 'json' };

const scheme = { secret_shares: 3, secret_threshold: 2 };

function respond(status: number, body: string, type: string): TransportResponse {
  return {
    status,
    header: name => (name === 'content-type' ? type : undefined),
    text: async () => body,
    stream: () => new ReadableStream(),
  };
}

/** A node that processes the init, but whose response is replaced in transit. */
function behindProxy(replace: () => TransportResponse) {
  const fake = createFakeVault({ state: 'uninitialized' });
  let inits = 0;
  const transport: Transport = async request => {
    const response = await fake.transport(request);
    if (request.path !== '/v1/sys/init' || request.method === 'GET') return response;
    inits += 1;
    await response.text();
    return replace();
  };
  const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) };
  return { node, inits: () => inits };
}

describe('initCluster, when a proxy replaces the init response', () => {
  it.each([
    ['a 503 page', () => respond(503, '<html>Service Unavailable</html>', 'text/html')],
    ['an empty 503', () => respond(503, '', '')],
    ['a 504 page', () => respond(504, '<html>Gateway Timeout</html>', 'text/html')],
  ])('with %s, throws InitResultLostError and does not retry', async (_what, replace) => {
    const { node, inits } = behindProxy(replace);
    const error = await failureOf(initCluster(node, scheme, { onKeys: () => {} }));
    expect(error).toBeInstanceOf(InitResultLostError);
    expect((error as InitResultLostError).sealed).toBe(true);
    expect((error as Error).message).toContain('Make sure that nobody else initialized it at the same time');
    expect(inits()).toBe(1);
  });
});

describe('InitResultLostError', () => {
  it('warns that an already unsealed node may have data', () => {
    const { message } = new InitResultLostError('https://node1', { sealed: false });
    expect(message).toContain(
      'It is unsealed already: it unseals itself, or someone else has keys to it and may have written data',
    );
  });
});

describe('an init with a PGP key that cannot encrypt', () => {
  const { key } = pgpKeys.keys['rsa that only signs'];
  it.each([
    { secret_shares: 1, secret_threshold: 1, pgp_keys: [key] },
    { recovery_shares: 1, recovery_threshold: 1, recovery_pgp_keys: [key] },
    { secret_shares: 1, secret_threshold: 1, root_token_pgp_key: key },
  ])('is not sent: %#', async request => {
    const fake = createFakeVault({ state: 'uninitialized' });
    const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport: fake.transport }) };
    await expect(initCluster(node, request, { onKeys: () => {} })).rejects.toThrow('cannot encrypt');
    expect(fake.requests.match({})).toEqual([]);
  });
});

describe('an init that is aborted in flight', () => {
  it('completes and passes the keys to onKeys, because the server creates them anyway', async () => {
    const fake = createFakeVault({ state: 'uninitialized' });
    const stop = new AbortController();
    const transport: Transport = async request => {
      if (request.method === 'PUT') stop.abort();
      return await fake.transport(request);
    };
    const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) };
    const received: InitResult[] = [];
    const onKeys = (keys: InitResult): void => void received.push(keys);
    expect((await initCluster(node, scheme, { onKeys, signal: stop.signal })).keys).toHaveLength(3);
    expect(received).toHaveLength(1);
  });
});

describe('keys that could not be stored', () => {
  it.each([
    ['synchronously', (fail: () => never) => fail()],
    ['asynchronously', async (fail: () => never) => await Promise.resolve().then(fail)],
  ])(
    'are available only through takeKeys(), even if onKeys throws them in an error %s',
    async (_, invoke) => {
      const fake = createFakeVault({ state: 'uninitialized' });
      const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport: fake.transport }) };
      let created: InitResult | undefined;
      const error = await failureOf(
        initCluster(node, scheme, {
          onKeys: keys => {
            created = keys;
            return invoke(() => {
              throw Object.assign(new Error(`cannot post ${JSON.stringify(keys)}`), {
                request: { body: keys },
                code: 'ENOSPC',
              });
            });
          },
        }),
      );
      expect(error).toBeInstanceOf(KeysNotHandedOverError);
      const keys = created as InitResult;
      expect((error as KeysNotHandedOverError).takeKeys()).toEqual(keys);
      const shown =
        inspect(error, { depth: Number.POSITIVE_INFINITY, showHidden: true }) + JSON.stringify(error);
      for (const secret of [keys.root_token, ...keys.keys, ...keys.keys_base64])
        expect(shown).not.toContain(secret);
      expect(shown).toContain('ENOSPC');
    },
  );
});

describe('an observer of bootstrapCluster that throws', () => {
  it('does not prevent onKeys from receiving the keys', async () => {
    const fake = createFakeVault({ state: 'uninitialized', storage: 'raft' });
    const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport: fake.transport }) };
    const order: string[] = [];
    const stop = new AbortController();
    await failureOf(
      bootstrapCluster(
        [node],
        {
          init: scheme,
          onKeys: async () => {
            await new Promise(resolve => setImmediate(resolve));
            order.push('keys');
            stop.abort();
          },
          configure: () => {},
        },
        {
          signal: stop.signal,
          onEvent: ({ step, status }) => {
            order.push(`${step} ${status}`);
            throw new Error('the observer is broken');
          },
        },
      ),
    );
    expect(order.slice(0, 5)).toEqual(['reach started', 'reach done', 'init started', 'keys', 'init done']);
  });
});

import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport, TransportResponse } from '../../../../src/http/transport.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { InitResultLostError, KeysNotHandedOverError } from '../../../../src/lifecycle/bootstrap/errors.ts';
import { initCluster } from '../../../../src/lifecycle/bootstrap/init-cluster.ts';
import type { InitResult } from '../../../../src/sys/routes.ts';
import { failure, failureOf } from '../../../support/failure.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import pgpKeys from '../../seal/fixtures/pgp-keys.json' with { type: 'json' };
import { emptyServers } from './servers.ts';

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

describe('initCluster', () => {
  const initRoute = { path: '/v1/sys/init' };

  function emptyServer() {
    const { nodes, ...rest } = emptyServers();
    const init = (options: object = {}) =>
      initCluster(nodes[0] as ClusterNode, scheme, { onKeys() {}, ...options });
    return { ...rest, init };
  }

  it.each([
    ['planOnly', { planOnly: true }, 'INVALID_INPUT'],
    ['wrapTtl', { wrapTtl: '1m' }, 'INVALID_INPUT'],
    ['a signal that is aborted already', { signal: AbortSignal.abort() }, 'ABORTED'],
  ])('sends no request with %s', async (_, options, code) => {
    const { init, sent } = emptyServer();
    expect((await failure(init(options))).code).toBe(code);
    expect(sent).toEqual([]);
  });

  it('throws ALREADY_INITIALIZED, not InitResultLostError, if someone else has initialized the node', async () => {
    const { fake, init } = emptyServer();
    fake.initAndUnseal();
    expect((await failure(init())).code).toBe('ALREADY_INITIALIZED');
  });

  it('throws NETWORK without polling the init status if the node refused the connection', async () => {
    const { fake, init, sent } = emptyServer();
    fake.kill('node1');
    expect((await failure(init())).code).toBe('NETWORK');
    expect(sent).toHaveLength(1);
  });

  it.each([
    [500, 'internal error'],
    [400, 'error setting up encryption for PGP message'],
  ])('reports lost keys if the node turns out to be initialized seconds after a %i', async (status, text) => {
    const { fake, init, edit } = emptyServer();
    fake.faults.on(initRoute).respond(status, { errors: [text] });
    const doneMs = fake.clock.now() + 5000;
    edit('sys/seal-status', body => Object.assign(body, { initialized: fake.clock.now() >= doneMs }));
    expect(await failure(init())).toBeInstanceOf(InitResultLostError);
  });

  it('throws SERVER_ERROR if sys/init gets a 500 and the node stays uninitialized', async () => {
    const { fake, init } = emptyServer();
    fake.faults.on(initRoute).respond(500);
    expect((await failure(init())).code).toBe('SERVER_ERROR');
  });

  it.each<[string, (keys: InitResult) => unknown]>([
    ['the root token', keys => keys.root_token],
    ['an object with the keys', keys => keys],
  ])('redacts the "code" property of an error thrown by onKeys if that code is %s', async (_, codeOf) => {
    const onKeys = (keys: InitResult): never => {
      throw Object.assign(new Error('failed'), { code: codeOf(keys) });
    };
    expect((await failure(emptyServer().init({ onKeys }))).cause).not.toHaveProperty('code');
  });
});

describe('InitResultLostError', () => {
  it('warns that someone may have written data if the node is already unsealed', () => {
    const { message } = new InitResultLostError('https://node1', { sealed: false });
    expect(message).toContain(
      'It is unsealed already: it unseals itself, or someone else has keys to it and may have written data',
    );
  });
});

describe('initCluster with a PGP key that cannot encrypt', () => {
  const { key } = pgpKeys.keys['rsa that only signs'];
  it.each([
    { secret_shares: 1, secret_threshold: 1, pgp_keys: [key] },
    { recovery_shares: 1, recovery_threshold: 1, recovery_pgp_keys: [key] },
    { secret_shares: 1, secret_threshold: 1, root_token_pgp_key: key },
  ])('throws before any request (case %#)', async request => {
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

describe('the keys from initCluster, if onKeys throws,', () => {
  it.each([
    ['synchronously', (fail: () => never) => fail()],
    ['asynchronously', async (fail: () => never) => await Promise.resolve().then(fail)],
  ])('are exposed only by takeKeys(), even if the error thrown %s contains them', async (_, invoke) => {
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
  });
});

describe('an onEvent listener of bootstrapCluster that throws', () => {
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

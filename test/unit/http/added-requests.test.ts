// @module-tag heavy

import { describe, expect, onTestFinished, test } from 'vitest';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type ScriptedResponse, scriptedTransport } from './scripted-transport.ts';

const [address, other] = ['http://node1:8200', 'http://node2:8200'];
const missing = { status: 404, body: { errors: [] } };
const handlers: Readonly<Record<string, ScriptedResponse>> = {
  'GET /v1/secret/data/none': missing,
  'GET /v1/secret/data/app': { body: { data: { data: { colour: 'blue' }, metadata: { version: 1 } } } },
  'POST /v1/secret/data/app': { body: { data: { version: 1 } } },
  'DELETE /v1/secret/data/app': { status: 204 },
};

/** A client of mocks that know only the program's own paths. */
function mocked(otherwise: () => ScriptedResponse | Error | Promise<never>, namespace = '') {
  const transport = scriptedTransport(({ method, path }) => handlers[`${method} ${path}`] ?? otherwise());
  const clock = manualClock();
  const vault = new VaultClient({ address, nodes: [other], namespace, transport, clock });
  return { vault, clock, sent: transport.sent };
}

test.each([
  ['a refused connection', networkError('ECONNREFUSED', 'connect')],
  ['the error of a strict mock', new Error('no handler')],
  ['a timeout', new TransportTimeout(1000)],
  ['an empty object', { body: { data: {} } }],
  ['a redirect to a login page', { status: 302, headers: { location: 'http://login.example' } }],
  ...[401, 404, 418, 429, 500, 503].map(status => [`status ${status}`, { status }] as const),
] as const)('KV calls do not fail or back off if implicit sys/ lookups get %s', async (_, response) => {
  const { vault, clock } = mocked(() => response);
  const kv = vault.kv('secret');
  await expect(kv.get('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  await kv.delete('app');
  expect(await kv.write('app', {})).toEqual({ version: 1 });
  const { data } = await vault.withNamespace('other').withReads('leader').secrets('secret').get('app');
  expect([data, clock.delays]).toEqual([{ colour: 'blue' }, []]);
});

test('vault.secrets throws NOT_FOUND for a missing secret even if a mock throws on the implicit KV version lookup', async () => {
  const { vault, clock } = mocked(() => new Error('no handler'));
  await expect(vault.secrets('secret').get('none')).rejects.toMatchObject({ code: 'NOT_FOUND' });
  expect(clock.delays).toEqual([]);
});

test('after an implicit sys/ lookup (KV version, leader) has timed out, later KV calls do not wait for it', async () => {
  let hangs = false;
  const hang = () =>
    new Promise<never>((_, reject) => onTestFinished(() => reject(new TransportTimeout(1000))));
  const { vault, sent } = mocked(() => (hangs ? hang() : new TransportTimeout(1000)));
  const kv = vault.withReads('leader').kv('secret');
  await kv.delete('app');
  hangs = true;
  await kv.delete('app');
  const limits = sent.filter(({ path }) => path.startsWith('/v1/sys/')).map(({ timeoutMs }) => timeoutMs);
  expect(new Set(limits)).toEqual(new Set([1000, 10_000]));
});

test('clients from withToken, withReads and withNamespace share one KV version lookup per mount and namespace', async () => {
  const { vault, sent } = mocked(
    () => ({ body: { data: { type: 'kv', options: { version: '2' } } } }),
    'team',
  );
  for (const client of [
    vault,
    vault.withToken('a'),
    vault.withReads('any'),
    vault.withNamespace('b'),
    vault.withNamespace('b'),
  ])
    await client.kv('secret').delete('app');
  const lookups = sent.filter(({ path }) => path.includes('/ui/mounts/'));
  expect(lookups.map(({ headers }) => headers['X-Vault-Namespace'])).toEqual(['team', 'b']);
});

describe('when the version lookup for a KV v1 mount fails in an outage', () => {
  const open = (...later: ScriptedResponse[]) => {
    const transport = scriptedTransport(networkError('ECONNREFUSED', 'connect'), ...later);
    return { vault: new VaultClient({ address, transport, clock: manualClock() }), sent: transport.sent };
  };
  const first = { body: { data: { type: 'kv', options: null } } };

  test('vault.secrets still finds the secret', async () => {
    const { vault } = open(missing, first, { body: { data: { colour: 'blue' } } });
    expect(await vault.secrets('old').get('app')).toEqual({ data: { colour: 'blue' } });
  });

  test('vault.secrets does not report NOT_FOUND while the version lookup is rate limited', async () => {
    const limited = { status: 429, body: { errors: ['rate limit quota exceeded'] } };
    const { vault } = open(missing, limited, limited, limited, limited, first, {
      body: { data: { colour: 'blue' } },
    });
    expect(await vault.secrets('old').get('app')).toEqual({ data: { colour: 'blue' } });
  });

  test('vault.secrets looks up the version again before it writes', async () => {
    const { vault, sent } = open(first, { status: 204 });
    await vault.secrets('old').write('app', {});
    expect(sent.at(-1)).toMatchObject({ method: 'POST', path: '/v1/old/app' });
  });

  test('vault.kv().delete throws instead of reporting success', async () => {
    await expect(open({ status: 204 }, first).vault.kv('old').delete('app')).rejects.toThrow('use vault.kv1');
  });

  test('vault.kv().list throws instead of returning an empty list', async () => {
    await expect(open(missing, first).vault.kv('old').list()).rejects.toThrow('use vault.kv1');
  });
});

describe.each([
  ['nock 13 and 14', networkError('ERR_NOCK_NO_MATCH')],
  ['nock 15', { status: 501 }],
  ['MSW', new Error('[MSW] Cannot bypass a request')],
])('when %s has no handler for the implicit sys/ lookups of the client', (_, unhandled) => {
  test('vault.secrets assumes KV v2 for a write, also in a namespace', async () => {
    const { vault, sent } = mocked(() => unhandled, 'team');
    await vault.secrets('secret').write('app', {});
    expect(sent.at(-1)).toMatchObject({ method: 'POST', path: '/v1/secret/data/app' });
  });

  test('a read throws SEALED after a single mocked "Vault is sealed" response', async () => {
    const transport = scriptedTransport(
      { status: 204 },
      unhandled,
      { status: 503, body: { errors: ['Vault is sealed'] } },
      unhandled,
    );
    const vault = new VaultClient({ address, transport, clock: manualClock() });
    await vault.write('kv/a');
    await expect(vault.read('kv/a')).rejects.toMatchObject({ code: 'SEALED' });
  });
});

describe.each<[string, ScriptedResponse | Error]>([
  ['nock 14', networkError('ERR_NOCK_NO_MATCH')],
  ['nock 15', { status: 501 }],
  ["undici's MockAgent", networkError('UND_MOCK_ERR_MOCK_NOT_MATCHED')],
  ['a policy', { status: 403, body: { errors: ['permission denied'] } }],
  ['a gateway', { status: 403 }],
  ['a gateway that validates queries', { status: 400, body: { message: 'unknown parameter' } }],
])('when %s rejects the limit parameter that the client adds for pagination', (_, rejection) => {
  const only = (path: string, response: ScriptedResponse) => {
    const transport = scriptedTransport(request => (request.path === path ? response : rejection));
    return new VaultClient({ address, transport, clock: manualClock() });
  };

  test('a list is retried without the limit', async () => {
    const vault = only('/v1/secret/metadata/app?list=true', {
      body: { request_id: 'id', data: { keys: ['db', 'mail'] } },
    });
    expect((await vault.list('secret/metadata/app')).data.keys).toEqual(['db', 'mail']);
  });
});

test('a request that no nock mock matches is sent once to each node, and then throws', async () => {
  const { vault, sent } = mocked(() => networkError('ERR_NOCK_NO_MATCH'));
  await expect(vault.read('kv/a')).rejects.toThrow('no mock matches this request');
  expect(sent.map(({ origin }) => origin)).toEqual([address, other]);
});

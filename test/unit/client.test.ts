import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { inspect } from 'node:util';
import { describe, expect, test, vi } from 'vitest';
import { Secret, VaultClient, type VaultClientOptions } from '../../src/index.ts';
import { scriptedTransport } from './http/scripted-transport.ts';

const one = 'http://node1:8200';
const two = 'http://node2:8200';

function open(options: Partial<VaultClientOptions> = {}) {
  const transport = scriptedTransport({ body: { data: {} } });
  return {
    vault: new VaultClient({ address: one, nodes: [two, one], transport, ...options }),
    sent: transport.sent,
  };
}

describe('VaultClient', () => {
  test('removes duplicates from vault.nodes, and lists the address option first', () => {
    expect(open().vault.nodes).toEqual([one, two]);
  });

  test('is not mutated by withToken, withNamespace or withNode', async () => {
    const { vault, sent } = open({ token: 'own', namespace: 'team/' });
    const derived = vault.withToken(new Secret('other')).withNamespace('/org/app').withNode(two);
    const [call] = [{ route: 'GET /sys/leader' }];
    await derived.send(call);
    await vault.send(call);
    await vault.withToken(undefined).withNamespace('').send(call);
    expect(
      sent.map(({ origin, headers }) => [origin, headers['X-Vault-Token'], headers['X-Vault-Namespace']]),
    ).toEqual([
      [two, 'other', 'org/app'],
      [one, 'own', 'team'],
      [one, undefined, undefined],
    ]);
    expect(derived.nodes).toEqual([two]);
    expect(vault.nodes).toEqual([one, two]);
  });

  test('gets a token for each request from the provider passed to withAuthority', async () => {
    const { vault, sent } = open();
    let count = 0;
    const derived = vault.withAuthority({ current: async () => `token-${++count}` });
    await derived.sys.mounts.list();
    await derived.sys.mounts.list();
    const lists = sent.filter(({ path }) => path === '/v1/sys/mounts');
    expect(lists.map(request => request.headers['X-Vault-Token'])).toEqual(['token-1', 'token-2']);
  });

  test('rejects withNode for an unknown node, so that the token is not sent there', () => {
    const { vault } = open({ token: 'own' });
    expect(() => vault.withNode('http://evil.example:8200')).toThrow(
      'address: http://evil.example:8200 is not among the nodes of this client (http://node1:8200, http://node2:8200)',
    );
  });

  test('withNodes replaces the node list, and keeps the token and the onEvent observer', async () => {
    const events: string[] = [];
    const { vault, sent } = open({ token: 'own', onEvent: event => events.push(event.type) });
    const moved = vault.withNodes(['http://node3:8200/', 'http://node4:8200', 'http://node3:8200']);
    expect(moved.nodes).toEqual(['http://node3:8200', 'http://node4:8200']);
    await moved.sys.mounts.list();
    expect(sent.map(({ origin, headers }) => [origin, headers['X-Vault-Token']])).toEqual([
      ['http://node3:8200', 'own'],
    ]);
    expect(events).toEqual(['response']);
    expect(moved.withNode('http://node4:8200').nodes).toEqual(['http://node4:8200']);
    expect(() => moved.withNode(one)).toThrow('is not among the nodes of this client');
    expect(() => vault.withNodes([])).toThrow('addresses: must contain at least one address');
    expect(() => vault.withNodes(['http://node3:8200', 'node4'])).toThrow('addresses[1]');
    expect(vault.nodes).toEqual([one, two]);
  });

  test('survives an async onEvent that rejects, and still publishes to the diagnostics channel', async () => {
    const published: unknown[] = [];
    const listener = (event: unknown): void => void published.push(event);
    subscribe('@org/vault-lifecycle:request', listener);
    const failing = async () => await Promise.reject(new Error('observer')); // unhandled, it would crash the process
    await open({ onEvent: failing }).vault.sys.mounts.list();
    unsubscribe('@org/vault-lifecycle:request', listener);
    expect(published).toHaveLength(1);
  });

  test('sends requests with a custom fetch', async () => {
    const urls: unknown[] = [];
    const fetch = async (...call: Parameters<typeof globalThis.fetch>) => {
      urls.push(call[0]);
      return Response.json({ data: { data: { password: 'p' }, metadata: { version: 1 } } });
    };
    const vault = new VaultClient({ address: one, fetch });
    expect((await vault.kv('secret').get('app')).data).toEqual({ password: 'p' });
    expect(urls).toEqual([`${one}/v1/secret/data/app`]);
  });

  test('applies the params, wrapTtl, headers and timeoutMs of request()', async () => {
    const { vault, sent } = open({ nodes: [] });
    await vault.request('GET /sys/policies/acl/{+name}', {
      params: { name: 'app' },
      wrapTtl: '5m',
      headers: { 'X-A': 'b' },
      timeoutMs: 500,
    });
    expect(sent.at(-1)).toMatchObject({
      method: 'GET',
      path: '/v1/sys/policies/acl/app',
      headers: { 'X-A': 'b', 'X-Vault-Wrap-TTL': '5m' },
      timeoutMs: 500,
    });
  });

  test('does not expose its token when inspected, copied or serialized', () => {
    const { vault } = open({ token: 'hvs.CANARY' });
    for (const thing of [
      vault,
      vault.sys,
      vault.auth.token,
      vault.kv('secret'),
      vault.withToken('hvs.CANARY2'),
    ]) {
      const printed = [
        inspect(thing, { depth: 20, showHidden: true, getters: true }),
        JSON.stringify(thing),
        String(thing),
        JSON.stringify({ ...thing }),
      ].join('\n');
      expect(printed).not.toContain('CANARY');
    }
  });
});

test.each([
  [undefined, 'options: must be an object, but is undefined'],
  [null, 'options: must be an object'],
  ['http://node1', 'options: must be an object'],
  [{}, 'address: must be a URL'],
  [{ address: 'http://a:CANARY@b' }, 'address: must not contain a user name or password'],
  [{ address: one, nodes: [two, 'node3:8200'] }, 'nodes[1]: is not a URL'],
  [{ address: one, token: 'CANARY\r\nX: y' }, 'token: contains a carriage return'],
  [{ address: one, token: '' }, 'token: must be a non-empty string'],
  [{ address: one, token: new Secret('') }, 'token: must be a non-empty string'],
  [{ address: one, namespace: 'a/../b' }, 'namespace: must be a path'],
  [{ address: one, timeoutMs: 0 }, 'timeoutMs: must be a number of milliseconds above 0'],
  [{ address: one, timeoutMs: Number.NaN }, 'timeoutMs: must be a number'],
  [{ address: one, retry: { attempts: 0 } }, 'retry.attempts: must be a whole number, 1 or more'],
  [{ address: one, retry: { attempts: null } }, 'retry.attempts: must be a whole number'],
  [{ address: one, retry: { baseDelayMs: -1 } }, 'retry.baseDelayMs: must be a number'],
  [
    { address: one, tls: {}, transport: scriptedTransport({}) },
    'tls: cannot be combined with "transport"; pass it to that transport',
  ],
  [{ fetch }, 'address: must be a URL such as https://vault.example:8200'],
  [{ address: one, fetch: 'undici' }, 'fetch: must be a function'],
  [{ address: one, fetch, tls: {} }, 'fetch: cannot be combined with "tls"'],
  [{ address: one, fetch, transport: scriptedTransport({}) }, 'fetch: cannot be combined with "transport"'],
  [{ address: one, tls: { ca: 'CANARY' } }, 'tls.ca: must be a PEM string, not a path'],
])('the VaultClient constructor rejects the options %o', (options, message) => {
  const create = () => new VaultClient(options as VaultClientOptions);
  expect(create).toThrow(message);
  expect(create).not.toThrow(/CANARY/);
});

test.each(['', '..', 'a/../b', 'a//b', undefined, 5])(
  'a KV mount of %j is rejected before any request is sent',
  async mount => {
    const { vault, sent } = open();
    await expect(vault.kv(mount as string).read('x')).rejects.toMatchObject({ code: 'INVALID_INPUT' });
    await expect(vault.kv1(mount as string).read('x')).rejects.toMatchObject({ code: 'INVALID_INPUT' });
    expect(sent).toEqual([]);
  },
);

describe('a group of methods', () => {
  test('keeps a spy, which a derived client does not share', async () => {
    const { vault, sent } = open({ token: 'first' });
    const seal = vi.spyOn(vault.sys, 'seal').mockResolvedValue();
    await vault.sys.seal();
    await vault.withToken('second').withNode(one).sys.seal();
    expect(seal).toHaveBeenCalledOnce();
    expect(sent.map(({ headers }) => new Headers(headers).get('x-vault-token'))).toEqual(['second']);
  });

  test('is kept for the first 100 mounts only', () => {
    const { vault } = open();
    const groups = Array.from({ length: 200 }, (_, index) => vault.kv(`kv${index}`));
    expect(new Set(groups).size).toBe(200);
    expect(groups.findIndex((group, index) => group !== vault.kv(`kv${index}`))).toBe(100);
  });

  test('is kept for a proxy of a frozen client', () => {
    const vault = new Proxy(Object.freeze(open().vault), {});
    expect(vault.sys.mounts).toBe(vault.sys.mounts);
  });
});

import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import * as testing from '../../../../src/testing/index.ts';
import { mswHandlers } from '../../../../src/testing/msw/index.ts';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';

type Fake = testing.FakeCluster;

const handle = (): undefined => undefined;
const http = { all: handle };
const pem = { cert: 'cert.pem', key: 'key.pem' };

/** Calls a function with arguments that its types forbid. */
function call(owner: object, name: string, ...args: unknown[]): unknown {
  return Reflect.apply(Reflect.get(owner, name), owner, args);
}

async function errorOf(use: (fake: Fake) => unknown): Promise<unknown> {
  await using fake = createFakeCluster({ nodes: 1 });
  fake.initAndUnseal();
  try {
    await use(fake);
  } catch (error) {
    return error;
  }
  return undefined;
}

/** Each row passes `extra` among the options of a call, and names a misspelling with its correction. */
const calls: [name: string, wrong: string, right: string, use: (fake: Fake, extra: object) => unknown][] = [
  ['createFakeVault', 'root_token', 'rootToken', (_, extra) => createFakeVault(extra)],
  ['createFakeCluster', 'node', 'nodes', (_, extra) => createFakeCluster(extra)],
  ['timing', 'election', 'electionMs', (_, timing) => createFakeCluster({ timing })],
  ['restart', 'flavour', 'flavor', (fake, extra) => fake.restart('node1', extra)],
  ['seed', 'mount', 'mounts', (fake, extra) => fake.seed(extra)],
  ['listen', 'prot', 'port', (fake, extra) => fake.listen(extra)],
  ['faults.on', 'methods', 'method', (fake, extra) => fake.faults.on(extra)],
  ['faults.storage', 'nodes', 'node', (fake, extra) => fake.faults.storage('slow', extra)],
  [
    'faults.reset',
    'mid_body',
    'midBody',
    (fake, extra) => fake.faults.on({}).reset({ midBody: 1, ...extra }),
  ],
  ['requests.match', 'paths', 'path', (fake, extra) => fake.requests.match(extra)],
  [
    'audit.lines',
    'devices',
    'device',
    (_, extra) => {
      const audit = [{ type: 'file', path: 'file', options: { file_path: 'discard' } }];
      return createFakeVault({ audit }).audit.lines(extra);
    },
  ],
  [
    'setDirectory',
    'group',
    'groups',
    (_, extra) => {
      const fake = createFakeVault({ flavor: 'vault-2.0' });
      fake.seed({ auth: { ldap: 'ldap' } });
      fake.setDirectory('ldap', { ada: { password: 'password', ...extra } });
    },
  ],
];

it.each(calls)('%s rejects "%s" and suggests "%s", unless it is undefined', async (_, wrong, right, use) => {
  expect(await errorOf(fake => use(fake, { [wrong]: 1 }))).toMatchObject({
    code: 'INVALID_INPUT',
    message: expect.stringContaining(`"${right}"`),
  });
  expect(await errorOf(fake => use(fake, { [wrong]: undefined }))).toBeUndefined();
});

it.each(calls)('%s does not show an unknown key that may be a secret', async (_, _wrong, _right, use) => {
  const error = await errorOf(fake => use(fake, { 'hvs.CAESIJ7x9': 1 }));
  expect(error).toMatchObject({ code: 'INVALID_INPUT' });
  expect(inspect(error)).not.toContain('CAESIJ7x9');
});

it.each<[string, (fake: Fake) => unknown]>([
  ['a second argument of createFakeVault', () => call(testing, 'createFakeVault', {}, {})],
  ['a second argument of createFakeCluster', () => call(testing, 'createFakeCluster', {}, {})],
  ['a second argument of listen', fake => call(fake, 'listen', {}, {})],
  ['a second argument of faults.on', fake => call(fake.faults, 'on', {}, { times: 1 })],
  [
    'a fourth argument of mswHandlers',
    fake => call({ mswHandlers }, 'mswHandlers', fake, http, undefined, {}),
  ],
  ['restart as the callback of forEach', fake => ['node1'].forEach(fake.restart as never, fake)],
  ['a flavor as text in restart', fake => call(fake, 'restart', 'node1', 'openbao-2.6')],
  ['a device as text in audit.lines', fake => call(fake.audit, 'lines', 'file')],
])('the fake rejects %s', async (_, use) => {
  expect(await errorOf(use)).toMatchObject({ code: 'INVALID_INPUT' });
});

it('listen rejects client_ca, without which it would accept any client', async () => {
  const tls = { ...pem, client_ca: 'ca.pem' };
  expect(await errorOf(fake => fake.listen({ tls }))).toMatchObject({ where: 'listen.tls.client_ca' });
});

it('an option that is undefined keeps its default', async () => {
  const statuses = async (options: object) => {
    const fake = createFakeVault(options);
    const headers = { 'X-Vault-Token': fake.keys.root };
    const paths = ['/', '/v1/sys/metrics?format=prometheus'];
    return await Promise.all(
      paths.map(async path => (await fake.fetch(path, { headers, redirect: 'manual' })).status),
    );
  };
  const diagnostics = { prometheus: undefined };
  expect(await statuses({ ui: undefined, diagnostics })).toEqual(await statuses({}));

  const cluster = createFakeCluster({ timing: { heartbeatMs: undefined as never } });
  cluster.initAndUnseal();
  cluster.kill('node1');
  cluster.clock.advance('30s');
  expect(cluster.leader()).toBeDefined();
});

it('a stub engine may keep its own state, but not misspell a member', async () => {
  class Counter {
    count = 0;
    handle() {
      return { data: { count: ++this.count } };
    }
  }
  const fake = createFakeVault();
  const misspelt = Object.assign(new Counter(), { max_lease_ttl: 1 });
  expect(() => fake.stubEngine('counter', misspelt)).toThrow('did you mean "maxLeaseTtl"?');
  fake.stubEngine('counter', new Counter());
  expect(await new VaultClient(fake.clientOptions).read('counter/next')).toMatchObject({
    data: { count: 1 },
  });
});

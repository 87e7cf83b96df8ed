import { AsyncLocalStorage } from 'node:async_hooks';
import { afterAll, expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { bodyOf, loopback } from '../node/loopback.ts';
import { one, scriptedCluster, two } from './scripted-cluster.ts';

const store = new AsyncLocalStorage<string>();
// An enabled store slows down every promise of the files that this worker runs next.
afterAll(() => store.disable());
const fromContext = { current: () => store.getStore() };
const users = ['ann', 'bob', 'cy'];
const asEach = <Result>(call: (user: string) => Promise<Result>) =>
  Promise.all(users.map(user => store.run(user, () => call(user))));

test.each(['vault', 'openbao'] as const)(
  "on %s, hedges and their events run in the caller's async context",
  async product => {
    const cluster = scriptedCluster(product);
    const events: string[] = [];
    const vault = cluster
      .client({ onEvent: ({ route }) => events.push(`${route} as ${store.getStore()}`) })
      .withAuthority(fromContext);
    cluster.states[one] = 'frozen';
    const reads = asEach(user => vault.send({ route: `GET /kv/${user}` }));
    await cluster.clock.advance(1200);
    cluster.elect(two);
    await cluster.clock.advance(3000);
    await reads;

    const hedges = cluster.sent.filter(({ origin, path }) => origin === two && path.includes('/kv/'));
    expect(hedges.map(({ path, headers }) => [path, headers['X-Vault-Token']])).toEqual(
      users.map(user => [`/v1/kv/${user}`, user]),
    );
    expect(new Set(events)).toEqual(new Set(users.map(user => `GET /kv/${user} as ${user}`)));
  },
);

test('calls that queue for one connection keep their async context', async () => {
  const { origin } = await loopback(async (request, response) => {
    const data = [request.headers['x-vault-token'], String(await bodyOf(request))];
    response.end(JSON.stringify({ data }));
  });
  const events: unknown[] = [];
  const vault = new VaultClient({
    address: origin,
    transport: nodeTransport({ maxSockets: 1 }),
    onEvent: () => events.push(store.getStore()),
  }).withAuthority(fromContext);
  async function* rawBody() {
    yield Buffer.from(String(store.getStore()));
  }
  const reads = await asEach(() => vault.send({ route: 'GET /kv/a' }));
  const uploads = await asEach(() => vault.send({ route: 'POST /kv/a', rawBody }));
  expect(reads.map(({ body }) => body)).toEqual(users.map(user => ({ data: [user, ''] })));
  expect(uploads.map(({ body }) => body)).toEqual(users.map(user => ({ data: [user, user] })));
  expect(events).toEqual([...users, ...users]);
});

test.each(['an-expired-token', 'not a token'])(
  "a KV version lookup that fails for the token '%s' does not decide another caller's list",
  async token => {
    const { url: address, transport, keys } = createFakeVault();
    const root = new VaultClient({ address, transport, token: keys.root });
    await root.sys.mounts.enable('old', { type: 'kv' });
    await root.write('old/app', { colour: 'blue' });
    const secrets = root.withAuthority(fromContext).secrets('old');
    const results = await Promise.allSettled(
      [token, keys.root].map(one => store.run(one, () => secrets.list())),
    );
    expect(results).toMatchObject([{ status: 'rejected' }, { value: ['app'] }]);
  },
);

test('callers with one fixed token share a denied KV version lookup', async () => {
  const { url: address, transport, requests } = createFakeVault();
  const kv = new VaultClient({ address, transport, token: 'an-expired-token' }).kv('secret');
  await Promise.allSettled(users.map(user => kv.write(user, {})));
  expect(requests.match({ path: 'sys/internal/ui/mounts/secret' })).toHaveLength(1);
});

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import {
  type BootstrapOptions,
  bootstrapCluster,
} from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { BootstrapPlan } from '../../../../src/lifecycle/bootstrap/bootstrap-plan.ts';
import { KeysNotHandedOverError } from '../../../../src/lifecycle/bootstrap/errors.ts';
import type { ClusterKeys, KeyStore } from '../../../../src/seal/stores/key-store.ts';
import type { InitResult } from '../../../../src/sys/routes.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster } from '../../../support/fake-cluster.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

class MemoryStore implements KeyStore {
  readonly name = 'the memory';
  readonly log: string[] = [];
  keys: ClusterKeys | undefined;
  async prepare(): Promise<void> {
    this.log.push('prepare');
    if (this.keys !== undefined) throw new Error('keys are there already');
  }
  async save(keys: ClusterKeys): Promise<void> {
    this.log.push('save');
    this.keys = keys;
  }
  async load(): Promise<ClusterKeys | undefined> {
    this.log.push('load');
    return this.keys;
  }
}

const init = { secret_shares: 3, secret_threshold: 2 };
const autopilot = { server_stabilization_time: '1s' };

function servers(count = 3): { fake: FakeCluster; nodes: ClusterNode[] } {
  const { fake, allNodes } = emptyCluster({ nodes: count });
  return { fake, nodes: allNodes({ clock: systemClock }) };
}

async function run(
  { fake, nodes }: { fake: FakeCluster; nodes: readonly ClusterNode[] },
  plan: Partial<BootstrapPlan>,
  options: BootstrapOptions = {},
) {
  const hurry = setInterval(() => fake.clock.advance(100), 100);
  const running = bootstrapCluster(nodes, { init, autopilot, ...plan }, { timeoutMs: 60_000, ...options });
  let over = false;
  running.then(
    () => (over = true),
    () => (over = true),
  );
  while (!over) await vi.advanceTimersByTimeAsync(100);
  clearInterval(hurry);
  return await running;
}

describe('a bootstrap with a key store', () => {
  it('calls prepare() of the store before it saves the keys, and only load() in later runs', async () => {
    const cluster = servers();
    const keyStore = new MemoryStore();
    const received: InitResult[] = [];
    const onKeys = (keys: InitResult): void => void received.push(keys);
    expect((await run(cluster, { keyStore, onKeys })).initialized).toBe(true);
    expect(keyStore.log).toEqual(['load', 'prepare', 'save']);
    expect(received).toEqual([keyStore.keys]);

    for (const { id } of cluster.fake.nodes) cluster.fake.restart(id);
    expect((await run(cluster, { keyStore })).initialized).toBe(false);
    expect(keyStore.log).toEqual(['load', 'prepare', 'save', 'load']);
  });

  it('uses onKeys as the key store if it implements KeyStore', async () => {
    const store = new MemoryStore();
    const onKeys = Object.assign((keys: InitResult) => store.save(keys), {
      prepare: () => store.prepare(),
      save: (keys: ClusterKeys) => store.save(keys),
      load: () => store.load(),
    });
    await run(servers(1), { onKeys });
    expect(store.log).toEqual(['load', 'prepare', 'save']);
  });

  it('sends no init request if prepare() of the key store fails', async () => {
    const cluster = servers(1);
    const keyStore = new MemoryStore();
    keyStore.prepare = () => Promise.reject(new Error('the disk is full'));
    await expect(run(cluster, { keyStore })).rejects.toThrow('the disk is full');
    expect(await cluster.nodes[0]?.vault.sys.initialized()).toBe(false);
  });

  it("passes the keys to onKeys even if the store fails to save them, and offers them through the error's takeKeys()", async () => {
    const keyStore = new MemoryStore();
    keyStore.save = () => Promise.reject(new Error('the disk is full'));
    const received: InitResult[] = [];
    const running = run(servers(1), { keyStore, onKeys: keys => void received.push(keys) });
    const error = await failure(running);
    expect(error).toBeInstanceOf(KeysNotHandedOverError);
    expect(received).toEqual([(error as KeysNotHandedOverError).takeKeys()]);
  });
});

describe('a bootstrap that expects an existing cluster', () => {
  const stored = new MemoryStore();
  stored.keys = { keys: ['00'.repeat(33)], root_token: 's.old' };
  it.each<[string, Partial<BootstrapPlan>, BootstrapOptions, string]>([
    ['shares', {}, { shares: ['00'.repeat(33)] }, '"shares" were given. Nothing was changed'],
    ['a token', {}, { token: 's.old' }, '"token" was given. Nothing was changed'],
    [
      'shares and a token',
      {},
      { shares: ['00'], token: 's.old' },
      '"shares" were given and "token" was given',
    ],
    ['stored keys', { keyStore: stored }, {}, 'the memory holds the keys of a cluster. Nothing was changed'],
  ])('does not initialize empty servers when given %s', async (_what, plan, options, expected) => {
    for (const count of [1, 3]) {
      const cluster = servers(count);
      let created = 0;
      const error = await failure(run(cluster, { onKeys: () => void created++, ...plan }, options));
      expect(error.code).toBe('NOT_INITIALIZED');
      expect(error.message).toContain(expected);
      expect(error.message).toContain('the servers lost their disks');
      expect(created).toBe(0);
      for (const { vault } of cluster.nodes) expect(await vault.sys.initialized()).toBe(false);
    }
  });

  it('is not implied by empty "shares" and "token" options, so empty servers are initialized', async () => {
    const report = await run(servers(1), { onKeys: () => {} }, { shares: [], token: '' });
    expect(report.initialized).toBe(true);
  });

  it('rejoins a member that lost its disk', async () => {
    const cluster = servers();
    const keyStore = new MemoryStore();
    const { clusterId } = await run(cluster, { keyStore });
    cluster.fake.wipe('node1');
    const again = await run(cluster, { keyStore });
    expect(again).toMatchObject({ initialized: false, clusterId });
    expect(again.nodes.map(node => node.voter)).toEqual([true, true, true]);
  });

  it('creates no new cluster when most members lost their disks, and points to planRecovery', async () => {
    const cluster = servers();
    const keyStore = new MemoryStore();
    await run(cluster, { keyStore });
    for (const id of ['node1', 'node2']) cluster.fake.wipe(id);
    const error = await failure(run(cluster, { keyStore }));
    expect(error.message).toMatch(/no node is active: .* lost their disks, .* planRecovery/);
    expect(await cluster.nodes[0]?.vault.sys.initialized()).toBe(false);
  });
});

describe('the AppRole credentials that a bootstrap creates', () => {
  it('are passed to "deliver" before the server registers them, and delivered anew if "deliver" threw in the last run', async () => {
    const cluster = servers(1);
    const keyStore = new MemoryStore();
    const secretIds: string[] = [];
    const plan: Partial<BootstrapPlan> = {
      keyStore,
      appRoles: { approle: { app: { token_policies: ['default'] } } },
      deliver: ({ role, secret_id }) => {
        secretIds.push(secret_id);
        if (secretIds.length === 1) throw new Error(`${role} has no place for it`);
      },
    };
    await expect(run(cluster, plan)).rejects.toThrow('app has no place for it');
    const [{ vault }] = cluster.nodes as [ClusterNode];
    const approle = vault.withToken(keyStore.keys?.root_token).auth.approle();
    expect(await approle.listSecretIdAccessors('app')).toEqual([]);
    await run(cluster, plan);
    await run(cluster, plan);
    expect(secretIds).toHaveLength(2);
    expect(await approle.lookupSecretId('app', secretIds[1] as string)).toBeDefined();
  });
});

describe('a bootstrap plan that is applied again', () => {
  it('accepts the KV mounts and AppRoles from its first run, but fails if their KV version or local_secret_ids would change', async () => {
    const cluster = servers(1);
    const plan: Partial<BootstrapPlan> = {
      keyStore: new MemoryStore(),
      mounts: { one: { type: 'kv-v1' }, two: { type: 'kv-v2' } },
      appRoles: { approle: { app: { local_secret_ids: true } } },
    };
    await run(cluster, plan);
    await run(cluster, plan);
    const other = {
      ...plan,
      mounts: { one: { type: 'kv-v2' } },
      appRoles: { approle: { app: { local_secret_ids: false } } },
    };
    expect(await failure(run(cluster, other))).toMatchObject({
      missing: [
        'secrets engine one/ is of version 1, not 2',
        'role app of approle/ has local_secret_ids: true, which can only be chosen when a role is created',
      ],
    });
  });
});

describe('a bootstrap whose "admin" login throws', () => {
  it('reports the code of that error but not its message, which may hold a secret', async () => {
    const cluster = servers(1);
    const keyStore = new MemoryStore();
    await run(cluster, { keyStore });
    const [{ vault }] = cluster.nodes as [ClusterNode];
    await vault.withToken(keyStore.keys?.root_token).auth.token.revokeSelf();
    const admin = (): never => {
      throw Object.assign(new Error('no such file: the-secret-id'), { code: 'ENOENT' });
    };
    const error = await failure(run(cluster, { keyStore, admin }));
    expect(error).toMatchObject({
      missing: [
        expect.stringContaining(
          'the known token was rejected, and "admin" failed (ENOENT). Pass another token as "token"',
        ),
      ],
    });
  });
});

it("bootstrapCluster keeps the root token if its test login uses up the administrator's secret_id", async () => {
  const cluster = servers(1);
  const keyStore = new MemoryStore();
  let credentials = { role_id: '', secret_id: '' };
  const plan = (secret_id_num_uses: number): Partial<BootstrapPlan> => ({
    keyStore,
    policies: {
      admin: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }',
    },
    appRoles: { approle: { admin: { token_policies: ['admin'], secret_id_num_uses } } },
    deliver: ({ role_id, secret_id }) => {
      credentials = { role_id, secret_id };
    },
    admin: async vault => {
      const { client_token } = await vault.auth.approle().login(credentials);
      return vault.withToken(client_token);
    },
  });
  expect(await failure(run(cluster, plan(1)))).toMatchObject({
    missing: [
      'an administrator: "admin" cannot log in again: role admin has no secret_id left. Allow more uses ("secret_id_num_uses"). The root token was kept',
    ],
  });
  const [{ vault }] = cluster.nodes as [ClusterNode];
  expect(await vault.withToken(keyStore.keys?.root_token).auth.token.lookupSelf()).toMatchObject({
    policies: ['root'],
  });
  expect(await run(cluster, plan(0))).toMatchObject({ rootTokenRevoked: true });
  expect((await vault.auth.approle().login(credentials)).policies).toContain('admin');
});

it.each([
  ['secret_shares', { ...init, secret_shares: 2 }],
  ['secret_threshold', { ...init, secret_threshold: 3 }],
  ['pgp_keys', { ...init, pgp_keys: ['a', 'b', 'c'] }],
])(
  'bootstrapCluster initializes nothing if init.%s in the plan is not what the key store requires',
  async (field, needed) => {
    const cluster = servers(1);
    const keyStore = Object.assign(new MemoryStore(), { init: needed });
    expect((await failure(run(cluster, { keyStore }))).message).toContain(`init.${field}: `);
    expect((await cluster.nodes[0]?.vault.sys.sealStatus())?.initialized).toBe(false);
  },
);

// @module-tag heavy

import { inspect } from 'node:util';
import { describe, expect, it } from 'vitest';
import { createFakeCluster, type FakeCluster, type FakeFlavor } from '../../../../src/testing/index.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'vault-1.21'];

interface Reply {
  readonly status: number;
  readonly location: string | null;
  readonly body: {
    readonly [name: string]: unknown;
    readonly errors?: string[];
    readonly data?: Record<string, unknown>;
  };
}

class Rig {
  readonly cluster: FakeCluster;
  readonly root: string;
  readonly keys: readonly string[];

  constructor(flavor: FakeFlavor, nodes = 3) {
    this.cluster = createFakeCluster({ flavor, nodes, seed: 1 });
    this.cluster.clock.freeze();
    const init = this.cluster.initAndUnseal({ shares: 3, threshold: 2 });
    this.root = init.rootToken;
    this.keys = init.keys;
  }

  async send(node: string, method: string, path: string, body?: unknown): Promise<Reply> {
    const response = await this.cluster.node(node).fetch(`/v1/${path}`, {
      method,
      redirect: 'manual',
      headers: { 'X-Vault-Token': this.root },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      location: response.headers.get('location'),
      body: text === '' ? {} : JSON.parse(text),
    };
  }

  async unseal(node: string): Promise<void> {
    for (const key of this.keys.slice(0, 2)) await this.send(node, 'PUT', 'sys/unseal', { key });
  }

  get leader(): string | undefined {
    return this.cluster.leader()?.id;
  }
}

describe.each(flavors)('a fake cluster of %s', flavor => {
  it('has one leader and only voters after initAndUnseal', async () => {
    const rig = new Rig(flavor);
    expect(rig.cluster.nodes.map(({ active, voter, sealed }) => [active, voter, sealed])).toEqual([
      [true, true, false],
      [false, true, false],
      [false, true, false],
    ]);
    const { body } = await rig.send('node2', 'GET', 'sys/storage/raft/autopilot/state');
    expect(body.data).toMatchObject({ healthy: true, failure_tolerance: 1, leader: 'node1' });
  });

  it('can be initialized, unsealed and joined through the HTTP API alone', async () => {
    const cluster = createFakeCluster({ flavor, nodes: 2 });
    cluster.clock.freeze();
    const rig = Object.assign(Object.create(Rig.prototype) as Rig, { cluster, root: '' });
    const init = (await rig.send('node1', 'PUT', 'sys/init', { secret_shares: 3, secret_threshold: 2 })).body;
    Object.assign(rig, { root: init['root_token'], keys: init['keys'] });
    await rig.unseal('node1');
    expect(rig.leader).toBeUndefined();
    cluster.clock.advance(100);
    expect(rig.leader).toBe('node1');
    expect(
      (
        await rig.send('node2', 'POST', 'sys/storage/raft/join', {
          leader_api_addr: cluster.node('node1').url,
        })
      ).body,
    ).toEqual({ joined: true });
    await rig.unseal('node2');
    expect(cluster.node('node2').sealed).toBe(true);
    cluster.clock.advance('1s');
    expect([cluster.node('node2').sealed, cluster.node('node2').voter]).toEqual([false, false]);
    cluster.clock.advance('9s');
    expect(cluster.node('node2').voter).toBe(false);
    cluster.clock.advance('15s');
    expect(cluster.node('node2').voter).toBe(true);
  });

  it('fails a join request without a leader until the data of a joined node has arrived', async () => {
    const rig = new Rig(flavor, 1);
    const { id } = rig.cluster.add();
    const join = (body: object) => rig.send(id, 'POST', 'sys/storage/raft/join', body);
    const leader = { leader_api_addr: rig.cluster.node('node1').url };
    await join(leader);
    await rig.unseal(id);
    expect((await join({})).body.errors).toEqual([expect.stringContaining('failed to get raft challenge')]);
    expect((await join(leader)).body).toEqual({ joined: true });
    rig.cluster.clock.advance('1s');
    expect((await join({})).body).toEqual({ joined: true });
  });

  it('redirects clients to a dead leader until another one is elected, 5 to 10 seconds later', async () => {
    const rig = new Rig(flavor);
    rig.cluster.kill('node1');
    await expect(rig.send('node1', 'GET', 'sys/health')).rejects.toMatchObject({
      cause: { code: 'ECONNREFUSED' },
    });
    const write = await rig.send('node2', 'PUT', 'sys/policies/acl/p', {
      policy: 'path "x" { capabilities = ["read"] }',
    });
    expect([write.status, write.location]).toEqual([307, 'http://127.0.0.1:8200/v1/sys/policies/acl/p']);
    rig.cluster.clock.advance(4900);
    expect(rig.leader).toBeUndefined();
    rig.cluster.clock.advance(5200);
    expect(['node2', 'node3']).toContain(rig.leader);
    const standby = rig.leader === 'node2' ? 'node3' : 'node2';
    expect(
      (
        await rig.send(standby, 'PUT', 'sys/policies/acl/p', {
          policy: 'path "x" { capabilities = ["read"] }',
        })
      ).status,
    ).toBe(204);
  });

  it('has no leader without a quorum, and elects one when the quorum is restored', async () => {
    const rig = new Rig(flavor);
    rig.cluster.kill('node2');
    rig.cluster.kill('node3');
    expect((await rig.send('node1', 'GET', 'sys/key-status')).status).toBe(200);
    rig.cluster.clock.advance(2600);
    expect(rig.leader).toBeUndefined();
    const rejected = await rig.send('node1', 'PUT', 'sys/rotate');
    expect([rejected.status, rejected.body.errors]).toEqual([
      500,
      ['local node not active but active cluster node not found'],
    ]);
    rig.cluster.clock.advance('10m');
    expect(rig.leader).toBeUndefined();
    rig.cluster.restart('node2');
    await rig.unseal('node2');
    rig.cluster.clock.advance('11s');
    expect(rig.leader).toBeDefined();
  });

  it('blocks writes on a leader that lost its quorum, and then fails them with 500', async () => {
    const rig = new Rig(flavor);
    rig.cluster.partition(['node1'], ['node2', 'node3']);
    let received: Reply | undefined;
    const pending = rig.send('node1', 'PUT', 'sys/rotate').then(reply => {
      received = reply;
    });
    await new Promise(resolve => setImmediate(resolve));
    expect(received).toBeUndefined();
    rig.cluster.clock.advance('3s');
    await pending;
    expect(received?.status).toBe(500);
    rig.cluster.clock.advance('8s');
    expect(['node2', 'node3']).toContain(rig.leader);
    rig.cluster.heal();
    expect((await rig.send('node1', 'PUT', 'sys/rotate')).status).toBe(204);
  });

  it('demotes the leader at once on sys/step-down, and elects another node', async () => {
    const rig = new Rig(flavor);
    expect((await rig.send('node2', 'PUT', 'sys/step-down')).status).toBe(204);
    expect((await rig.send('node1', 'GET', 'sys/health')).status).toBe(429);
    rig.cluster.clock.advance(100);
    const next = rig.leader;
    expect(['node2', 'node3']).toContain(next);
    rig.cluster.elect('node1');
    expect(rig.leader).toBe('node1');
  });

  it('does not elect a node for 10 s after it stepped down', () => {
    const rig = new Rig(flavor);
    const leaders = rig.cluster.nodes.map(() => {
      const { leader } = rig;
      rig.cluster.stepDown();
      rig.cluster.clock.advance(100);
      return leader;
    });
    expect(leaders.sort()).toEqual(['node1', 'node2', 'node3']);
    rig.cluster.clock.advance(9600);
    expect(rig.leader).toBeUndefined();
    rig.cluster.clock.advance(100);
    expect(rig.leader).toBe('node1');
  });

  it('shows followers as unhealthy in autopilot after an election, until each reports to the leader', async () => {
    const rig = new Rig(flavor);
    rig.cluster.kill('node1');
    rig.cluster.clock.advanceUntil(() => rig.leader !== undefined, '11s');
    const leader = rig.leader as string;
    const [follower] = ['node2', 'node3'].filter(id => id !== leader) as [string];
    const servers = async () => {
      const { body } = await rig.send(leader, 'GET', 'sys/storage/raft/autopilot/state');
      return body.data?.['servers'] as Record<string, { healthy: boolean; last_term: number }>;
    };
    const unreported = { healthy: false, last_index: 0, last_term: 0 };
    expect(await servers()).toMatchObject({
      [leader]: { healthy: true },
      [follower]: unreported,
      node1: unreported,
    });
    rig.cluster.clock.advance('10s');
    expect(await servers()).toMatchObject({ [follower]: { healthy: true }, node1: unreported });
  });

  it('records wipe() in cluster.trace() as a kill and a restart of the node', () => {
    const rig = new Rig(flavor);
    const before = rig.cluster.trace().length;
    rig.cluster.wipe('node3');
    expect(
      rig.cluster
        .trace()
        .slice(before)
        .map(({ kind, node }) => [kind, node]),
    ).toEqual([
      ['killed', 'node3'],
      ['restarted', 'node3'],
    ]);
  });

  it('holds a request to a paused node, and responds after that node is resumed', async () => {
    const rig = new Rig(flavor);
    rig.cluster.pause('node1');
    let received = false;
    const pending = rig.send('node1', 'GET', 'sys/health').then(({ status }) => {
      received = true;
      return status;
    });
    await new Promise(resolve => setImmediate(resolve));
    expect(received).toBe(false);
    rig.cluster.resume('node1');
    expect(await pending).toBe(200);
    expect(rig.leader).toBe('node1');
  });

  it('delays the requests that a standby forwards while clog() blocks its connections', async () => {
    const rig = new Rig(flavor);
    rig.cluster.clog('node2', '2s');
    let status: number | undefined;
    const pending = rig.send('node2', 'PUT', 'sys/rotate').then(reply => {
      status = reply.status;
    });
    await new Promise(resolve => setImmediate(resolve));
    expect(status).toBeUndefined();
    rig.cluster.clock.advance('2s');
    await pending;
    expect(status).toBe(204);
    expect(rig.leader).toBe('node1');
  });

  it('keeps its data when all nodes die', async () => {
    const rig = new Rig(flavor);
    rig.cluster.seed({ mounts: { kv: 'kv' }, kv: { 'kv/a': { n: 1 } } });
    for (const { id } of rig.cluster.nodes) rig.cluster.kill(id);
    for (const { id } of rig.cluster.nodes) {
      rig.cluster.restart(id);
      await rig.unseal(id);
    }
    rig.cluster.clock.advance('11s');
    expect((await rig.send('node3', 'GET', 'kv/a')).body.data).toEqual({ n: 1 });
  });

  it('restores leader, seal state and data when it is reset to a checkpoint from mark()', async () => {
    const rig = new Rig(flavor);
    const mark = rig.cluster.mark();
    rig.cluster.seed({ mounts: { kv: 'kv' } });
    rig.cluster.kill('node1');
    rig.cluster.seal('node2');
    rig.cluster.clock.advance('1m');
    expect(rig.leader).toBeUndefined();
    rig.cluster.reset(mark);
    expect(rig.leader).toBe('node1');
    expect((await rig.send('node2', 'GET', 'kv/a')).status).toBe(404);
    expect(rig.cluster.node('node2').sealed).toBe(false);
  });

  it('never has two leaders, and never loses a confirmed write, under random node failures', async () => {
    for (let seed = 1; seed <= 15; seed++) {
      const rig = new Rig(flavor, 5);
      const chance = mulberry(seed);
      const pick = (): string => `node${1 + Math.floor(chance() * 5)}`;
      rig.cluster.seed({ mounts: { kv: 'kv' } });
      let confirmed = 0;
      for (let step = 0; step < 40; step++) {
        const what = Math.floor(chance() * 7);
        const id = pick();
        if (what === 0) rig.cluster.kill(id);
        else if (what === 1) rig.cluster.partition([id, pick()]);
        else if (what === 2) rig.cluster.heal();
        else if (what === 3) rig.cluster.stepDown();
        else if (what === 4 && !rig.cluster.node(id).alive) rig.cluster.restart(id);
        for (const node of rig.cluster.nodes) if (node.alive && node.sealed) await rig.unseal(node.id);
        rig.cluster.clock.advance(Math.floor(chance() * 8000));
        expect(rig.cluster.nodes.filter(node => node.active).length, `seed ${seed}`).toBeLessThanOrEqual(1);
        const leader = rig.leader;
        if (leader === undefined) continue;
        const response = await Promise.race([
          rig.send(leader, 'PUT', 'kv/count', { n: step + 1 }),
          new Promise<undefined>(resolve => setImmediate(() => setImmediate(() => resolve(undefined)))),
        ]);
        if (response?.status === 204) confirmed = step + 1;
      }
      rig.cluster.heal();
      for (const node of rig.cluster.nodes) {
        if (!node.alive) rig.cluster.restart(node.id);
        if (node.sealed) await rig.unseal(node.id);
      }
      rig.cluster.clock.advance('1m');
      expect(rig.leader, `seed ${seed}`).toBeDefined();
      const { body } = await rig.send('node3', 'GET', 'kv/count');
      expect(body.data?.['n'] ?? 0, `seed ${seed}`).toBeGreaterThanOrEqual(confirmed);
    }
  });
});

describe('product differences in a fake cluster', () => {
  it('a lagging OpenBao standby serves stale reads until cluster.heal() removes the lag', async () => {
    const rig = new Rig('openbao-2.7');
    rig.cluster.seed({ mounts: { kv: 'kv' }, kv: { 'kv/a': { n: 1 } } });
    rig.cluster.lag('node2', 3);
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 1 });
    for (const n of [2, 3]) await rig.send('node1', 'PUT', 'kv/a', { n });
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 1 });
    for (const n of [4, 5, 6]) await rig.send('node1', 'PUT', 'kv/a', { n });
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 3 });
    rig.cluster.heal();
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 6 });
  });

  it('a partitioned OpenBao standby serves stale reads until the partition heals', async () => {
    const rig = new Rig('openbao-2.7');
    rig.cluster.seed({ mounts: { kv: 'kv' }, kv: { 'kv/a': { n: 1 } } });
    rig.cluster.partition(['node3']);
    expect((await rig.send('node1', 'PUT', 'kv/a', { n: 2 })).status).toBe(204);
    rig.cluster.clock.advance(100);
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 2 });
    expect((await rig.send('node3', 'GET', 'kv/a')).body.data).toEqual({ n: 1 });
    rig.cluster.heal();
    expect((await rig.send('node3', 'GET', 'kv/a')).body.data).toEqual({ n: 2 });
  });

  it('an OpenBao standby that starts to lag never goes back to older data', async () => {
    const rig = new Rig('openbao-2.7');
    rig.cluster.seed({ mounts: { kv: 'kv' } });
    rig.cluster.lag('node3', 1);
    for (const n of [1, 2, 3]) await rig.send('node1', 'PUT', 'kv/a', { n });
    rig.cluster.clock.advance(100);
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 3 });
    rig.cluster.lag('node2', 3);
    expect((await rig.send('node2', 'GET', 'kv/a')).body.data).toEqual({ n: 3 });
  });

  it('a removed node reports health 530 on Vault and 429 on OpenBao, and can rejoin', async () => {
    for (const [flavor, status] of [
      ['vault-1.21', 530],
      ['openbao-2.7', 429],
    ] as const) {
      const rig = new Rig(flavor);
      expect(
        (await rig.send('node1', 'POST', 'sys/storage/raft/remove-peer', { server_id: 'node3' })).status,
      ).toBe(204);
      rig.cluster.clock.advance('2s');
      expect((await rig.send('node3', 'GET', 'sys/health')).status).toBe(status);
      rig.cluster.wipe('node3');
      await rig.send('node3', 'POST', 'sys/storage/raft/join', { leader_api_addr: 'http://127.0.0.1:8200' });
      await rig.unseal('node3');
      rig.cluster.clock.advance('30s');
      expect(rig.cluster.node('node3').voter).toBe(true);
    }
  });

  it('a partitioned Vault standby reports health 474 after six seconds', async () => {
    const rig = new Rig('vault-1.21');
    rig.cluster.partition(['node3']);
    expect((await rig.send('node3', 'GET', 'sys/health')).status).toBe(429);
    rig.cluster.clock.advance('6s');
    expect((await rig.send('node3', 'GET', 'sys/health')).status).toBe(474);
  });
});

describe('the buggify option (random fault injection)', () => {
  const transcript = async (seed: number): Promise<string> => {
    const cluster = createFakeCluster({ seed, buggify: true, now: () => 0 });
    cluster.clock.freeze();
    cluster.initAndUnseal();
    let text = '';
    for (let turn = 0; turn < 40; turn++) {
      const pending = cluster.node('node1').fetch('/v1/sys/seal-status');
      const hurry = setInterval(() => cluster.clock.advance('2s'), 0);
      text += await pending.then(response => response.text()).catch((error: Error) => `${error.message};`);
      clearInterval(hurry);
    }
    return text;
  };

  it('breaks connections for some random seeds but not all, and reproducibly for the same seed', async () => {
    const [first, again] = [await transcript(3), await transcript(3)];
    expect(again).toBe(first);
    const broken = await Promise.all([1, 2, 3, 4, 5, 6, 7, 8].map(seed => transcript(seed)));
    expect(broken.some(text => text.includes('fetch failed'))).toBe(true);
    expect(broken.some(text => !text.includes('fetch failed') && !text.includes('terminated'))).toBe(true);
  });

  it('names its seed in the errors it causes, and when the fake is printed', async () => {
    // This seed resets connections and truncates bodies, and never delays a response.
    const cluster = createFakeCluster({ seed: 'k', buggify: true });
    expect(inspect({ cluster })).toContain('fake of openbao-2.7 (buggify is on, seed "k")');
    expect(String(createFakeCluster({ seed: 7 }))).toBe('fake of openbao-2.7 (seed 7)');
    const shown = new Set<string>();
    for (let turn = 0; turn < 60; turn++) {
      const pending = cluster.node('node1').fetch('/v1/sys/init');
      const error: unknown = await pending
        .then(reply => reply.text())
        .then(
          () => undefined,
          (one: unknown) => one,
        );
      if (!(error instanceof TypeError)) continue;
      expect(error.cause).toMatchObject({ code: 'ECONNRESET' });
      expect(inspect(error)).toContain('{ buggify: true, seed: "k" }');
      shown.add(error.message);
    }
    expect([...shown].sort()).toEqual(['fetch failed', 'terminated']);
    cluster.faults.clear();
    cluster.faults.on({ path: 'sys/*' }).reset('before');
    const pending = await cluster.node('node1').fetch('/v1/sys/init').catch(inspect);
    expect(pending).toContain('ECONNRESET');
    expect(pending).not.toContain('seed');
  });

  it('stops after faults.clear', async () => {
    for (let seed = 1; seed <= 8; seed++) {
      const cluster = createFakeCluster({ seed, buggify: true });
      cluster.faults.clear();
      for (let turn = 0; turn < 20; turn++)
        expect((await cluster.node('node1').fetch('/v1/sys/seal-status')).status).toBe(200);
    }
  });
});

describe('a load balancer in front of the cluster', () => {
  it('routes to the active node in "health" mode, and alternates between nodes in "round-robin" mode', async () => {
    const rig = new Rig('vault-1.21');
    rig.cluster.kill('node1');
    rig.cluster.clock.advance('11s');
    expect((await rig.cluster.lb('health')('/v1/sys/health')).status).toBe(200);
    const turns = rig.cluster.lb('round-robin');
    const statuses = [await turns('/v1/sys/health'), await turns('/v1/sys/health')].map(
      ({ status }) => status,
    );
    expect(statuses.sort()).toEqual([200, 429]);
  });

  it("balances requests to a non-node host name, but sends those for a node's address to that node", async () => {
    const { cluster } = new Rig('openbao-2.7');
    const balanced = cluster.lb('round-robin');
    const url = 'https://vault.internal/v1/sys/health';
    const statuses: number[] = [];
    for (let turn = 0; turn < 3; turn++) statuses.push((await balanced(url)).status);
    expect(statuses.sort()).toEqual([200, 429, 429]);
    const standby = cluster.nodes.find(node => node.id !== cluster.leader()?.id);
    for (let turn = 0; turn < 3; turn++)
      expect((await balanced(`${standby?.url}/v1/sys/health`)).status).toBe(429);
    await expect(cluster.node('node1').fetch(url)).rejects.toThrow('fetch failed');
  });
});

/** A small seeded generator of numbers in [0, 1), for reproducible scripts. */
function mulberry(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
}

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { Transport } from '../../src/http/transport.ts';
import {
  type BackupEvent,
  backupSchedule,
  type DrillNode,
  type DrillServers,
  findGoodBackup,
  findLeader,
  joinNode,
  type RestoreReport,
  rebuildCluster,
  restoreDrill,
  restoreSnapshot,
  saveSnapshot,
  unsealNode,
} from '../../src/lifecycle/index.ts';
import { combineAll } from '../support/combine-all.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { type Subject, type SubjectNode, start, target } from './target.ts';

const real = target().flavor !== undefined;

/** Advances the clock of the fakes while a procedure waits in real time. */
async function whileTimePasses<T>(subject: Subject, work: Promise<T>): Promise<T> {
  let settled = false;
  const done = (): void => {
    settled = true;
  };
  work.then(done, done);
  const yielding = async (): Promise<boolean> => {
    await new Promise(resolve => setTimeout(resolve, 5));
    return settled;
  };
  await subject.eventually('the procedure has finished', yielding, {
    timeoutMs: real ? 110_000 : 36_000_000,
    everyMs: 50,
  });
  return await work;
}

async function saved(vault: VaultClient): Promise<Uint8Array> {
  const store = new MemoryStore();
  await saveSnapshot(vault, store.put('a.snap'));
  return store.files.get('a.snap') as Uint8Array;
}

/** A KV engine with one value in it, which every node can read. */
async function withCanary(vault: VaultClient, value: string): Promise<{ mount: string; probe: Probe }> {
  const mount = unique('canary');
  await vault.sys.mounts.enable(mount, { type: 'kv' });
  await vault.kv1(mount).write('a', { value });
  return { mount, probe: async node => (await node.kv1(mount).read('a'))['value'] === value };
}

type Probe = (node: VaultClient) => Promise<boolean>;

async function unsealKeyOf(subject: ReadySubject): Promise<Uint8Array> {
  const hex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'));
  return combineAll(subject.unsealKeys.slice(0, subject.threshold).map(hex));
}

describe('on a three-node cluster', () => {
  let subject: ReadySubject;
  let other: ReadySubject;
  beforeAll(async () => {
    subject = await startReady({ nodes: 3, timing: 'restore' });
    other = await startReady({ shares: 3, threshold: 2 });
  });
  afterAll(async () => {
    await subject.stop();
    await other.stop();
  });

  /** A client whose first node is a standby. */
  async function standbyFirst(transport?: Transport): Promise<VaultClient> {
    const [standby] = await subject.standbys();
    const first = standby as SubjectNode;
    const nodes = subject.nodes.map(node => node.address);
    return subject.connect({
      address: first.address,
      nodes,
      token: subject.rootToken,
      ...(transport && { transport }),
    });
  }

  it('saveSnapshot saves from the leader although the first node of the client is a standby', async () => {
    const active = await subject.active();
    const facts = await saveSnapshot(await standbyFirst(), new MemoryStore().put('a.snap'), {
      unsealKey: await unsealKeyOf(subject),
    });
    expect(facts).toMatchObject({ leader: active.address, attempts: 1, version: expect.any(String) });
    expect(facts.clusterId).toMatch(/^[0-9a-f-]{36}$/);
    expect(facts.index).toBeGreaterThan(1);
  });

  it('saveSnapshot and restoreSnapshot throw NO_ACTIVE_NODE if the client has only a standby', async () => {
    const [standby] = await subject.standbys();
    const alone = subject.root.withNode((standby as SubjectNode).address);
    const active = await subject.active();
    const error = await failure(saveSnapshot(alone, new MemoryStore().put('a.snap')));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(error.message).toContain(`is a standby and names ${active.address}; give the client all nodes`);
    const restoring = await failure(restoreSnapshot(alone, await saved(subject.root)));
    expect(restoring.code).toBe('NO_ACTIVE_NODE');
  });

  it('backupSchedule acquires and releases its KV lock for consecutive backups when the first node of the client is a standby', async () => {
    const mount = unique('lease');
    const leader = await findLeader(subject.root);
    await leader.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
    await subject.eventually('the engine accepts a write', async () => {
      await leader.kv(mount).write('ready', { yes: true });
      return true;
    });
    const store = new MemoryStore();
    const plan = { store, everyMs: 3_600_000, lease: { mount, path: 'backup' } };
    const schedule = backupSchedule(await standbyFirst(), plan);
    const taken = new Set<string>();
    for (let run = 0; run < 5; run++) taken.add((await schedule.runNow()).snapshot);
    await schedule.close();
    expect(taken.size).toBe(5);
    expect((await leader.kv(mount).read('backup')).data).toMatchObject({ state: 'free' });
  });

  it('saveSnapshot and restoreSnapshot throw CLUSTER_MISMATCH for nodes of two clusters', async () => {
    // Two fakes have the same addresses, so the other one gets a name of its own.
    const elsewhere = 'http://elsewhere.test:8200';
    const [mine] = other.nodes as [SubjectNode];
    const transport: Transport = request =>
      request.origin === elsewhere
        ? other.transport({ ...request, origin: mine.address })
        : subject.transport(request);
    const nodes = [...subject.nodes.map(node => node.address), elsewhere];
    const mixed = subject.connect({ nodes, transport, token: subject.rootToken });
    const error = await failure(saveSnapshot(mixed, new MemoryStore().put('a.snap')));
    expect(error.code).toBe('CLUSTER_MISMATCH');
    expect(error.message).toContain('belong to 2 clusters');
    expect(error.message).toContain(`${elsewhere} to `);
    const snapshot = await saved(subject.root);
    expect((await failure(restoreSnapshot(mixed, snapshot))).code).toBe('CLUSTER_MISMATCH');
  });

  it('saveSnapshot retries if the leader dies mid-download and the truncated stream ends without an error', async () => {
    const store = new MemoryStore();
    let dead: SubjectNode | undefined;
    const dying: Transport = async request => {
      const response = await subject.transport(request);
      if (dead !== undefined || request.method !== 'GET' || !request.path.endsWith('raft/snapshot'))
        return response;
      dead = subject.nodes.find(node => node.address === request.origin);
      return { ...bare(response), stream: () => cutWith(response.stream(), 3000, () => dead?.kill()) };
    };
    const vault = await standbyFirst(dying);
    const facts = await whileTimePasses(subject, saveSnapshot(vault, store.put('a.snap')));
    expect(facts.attempts).toBeGreaterThan(1);
    expect(facts.leader).not.toBe(dead?.address);
    expect([...store.files.keys()]).toEqual(['a.snap']);
    expect(store.open).toBe(0);
    await (dead as unknown as SubjectNode).start();
    await subject.unseal(dead as unknown as SubjectNode);
  });

  it('restoreSnapshot returns only when every node serves the restored value', async () => {
    const leader = await whileTimePasses(subject, findLeader(subject.root, { timeoutMs: 30_000 }));
    const { mount, probe } = await withCanary(leader, 'kept');
    const snapshot = await saved(subject.root);
    await leader.kv1(mount).write('a', { value: 'later' });
    for (const damaged of [snapshot.subarray(0, snapshot.length - 9), flipped(snapshot)]) {
      expect((await failure(restoreSnapshot(subject.root, damaged))).code).toBe('SNAPSHOT_INVALID');
    }
    expect(await leader.kv1(mount).read('a')).toEqual({ value: 'later' });
    const unsealKey = await unsealKeyOf(subject);
    const report = await whileTimePasses(
      subject,
      restoreSnapshot(await standbyFirst(), snapshot, { probe, unsealKey, shares: subject.unsealKeys }),
    );
    expect(report).toMatchObject({ state: 'applied', nextSteps: [], snapshot: { sealedSums: 'opened' } });
    expect(report.nodes.map(({ state }) => state)).toEqual(['applied', 'applied', 'applied']);
    for (const node of subject.nodes) {
      expect(await subject.root.withNode(node.address).kv1(mount).read('a')).toEqual({ value: 'kept' });
    }
  });

  it('restoreSnapshot rejects a snapshot of another cluster and changes nothing', async () => {
    const { mount } = await withCanary(await findLeader(subject.root), 'mine');
    const foreign = await saved(other.root);
    const error = await failure(restoreSnapshot(subject.root, foreign));
    expect(error.code).toBe('RESTORE_NOT_APPLIED');
    expect(error.message).toContain(
      'taken under other unseal keys than this cluster has now; nothing was changed',
    );
    const key = await failure(
      restoreSnapshot(subject.root, foreign, { unsealKey: await unsealKeyOf(subject) }),
    );
    expect(key.code).toBe('SNAPSHOT_INVALID');
    expect(await (await findLeader(subject.root)).kv1(mount).read('a')).toEqual({ value: 'mine' });
  });

  it("a forced restoreSnapshot of another cluster's snapshot seals all nodes, which recover with a restart and that cluster's shares", async () => {
    const { mount } = await withCanary(other.root, 'foreign');
    const foreign = await saved(other.root);
    const report: RestoreReport = await whileTimePasses(
      subject,
      restoreSnapshot(subject.root, foreign, { force: true, unsealKey: await unsealKeyOf(other) }),
    );
    expect(report.state).toBe('restart-needed');
    expect(report.nodes.map(({ state }) => state)).toEqual(['sealed', 'sealed', 'sealed']);
    expect(report.nextSteps[1]).toContain('restart every node');
    // While the source cluster is reachable, Vault followers contact it, learn that they are not members, and seal
    // permanently.
    for (const node of other.nodes) await node.kill();
    for (const node of subject.nodes) {
      await node.kill();
      await node.start();
    }
    const shares = other.unsealKeys.slice(0, other.threshold);
    const client = subject.vault.withToken(other.rootToken);
    const unsealing = subject.nodes.map(async node => {
      // Vault followers unseal, find that they are not members, and seal again.
      await unsealNode(client.withNode(node.address), shares, { timeoutMs: 10_000 }).catch(() => {});
    });
    await whileTimePasses(subject, Promise.all(unsealing));
    const leader = await whileTimePasses(subject, findLeader(client, { timeoutMs: 30_000 }));
    for (const node of subject.nodes) {
      const vault = client.withNode(node.address);
      if ((await vault.sys.sealStatus()).removed_from_cluster !== true) continue;
      await node.wipe();
      await whileTimePasses(subject, joinNode({ id: node.id, vault }, { member: leader, shares }));
    }
    for (const node of subject.nodes) {
      const found = await subject.eventually(`${node.id} has the restored value`, async () => {
        return await client.withNode(node.address).kv1(mount).read('a', { timeoutMs: 3000 });
      });
      expect(found).toEqual({ value: 'foreign' });
    }
    const { servers } = await leader.raft.configuration();
    expect(servers.map(({ node_id }) => node_id).sort()).toEqual(['node1', 'node2', 'node3']);
  });
});

describe('backups', () => {
  let subject: ReadySubject;
  beforeAll(async () => {
    subject = await startReady({ shares: 3, threshold: 2 });
    await subject.root.sys.mounts.enable('ops', { type: 'kv', options: { version: '2' } });
    await subject.eventually('the engine accepts a write', async () => {
      await subject.root.kv('ops').write('ready', { yes: true });
      return true;
    });
  });
  afterAll(async () => await subject.stop());

  it('are taken by only one of two backupSchedule instances after the lock of a crashed third instance expires', async () => {
    const store = new MemoryStore();
    const lease = { mount: 'ops', path: 'backup-lease', ttlMs: 1500 };
    const events: BackupEvent[] = [];
    // This runner acquired the lease and then died.
    const deadRunner = { owner: 'gone', fence: 6, state: 'held', ttlMs: 1500, expiresAt: '' };
    await subject.root.kv('ops').write(lease.path, deadRunner, { cas: 0 });
    const plan = { store, everyMs: 3_600_000, keep: { last: 2 }, lease };
    // On the fake, the runners' time stands still during a backup, so a slow machine cannot make its lease expire.
    const clock = subject.fake && new VirtualClock(subject.fake.clock.now());
    const vault = clock ? subject.connect({ token: subject.rootToken, clock }) : subject.root;
    const one = backupSchedule(vault, plan, { onEvent: event => events.push(event) });
    const two = backupSchedule(vault, plan, { onEvent: event => events.push(event) });
    const count = (type: BackupEvent['type']): number => events.filter(event => event.type === type).length;
    await whileTimePasses(
      subject,
      (async () => {
        // The second runner finds that no backup is due.
        while (count('saved') === 0 || count('planned') < 2) {
          await new Promise(resolve => setTimeout(resolve, 5));
          if (count('started') <= count('saved') + count('failed')) await clock?.advance(100);
        }
      })(),
    );
    expect(events.map(event => event.type)).toContain('left-to-another');
    expect(events.filter(event => event.type === 'saved')).toHaveLength(1);
    expect(store.files.size).toBe(2);
    expect(one.newest ?? two.newest).toMatchObject({ format: 1, fence: 7 });
    await clock?.advance(1);
    const age = Math.max(one.ageMs() ?? 0, two.ageMs() ?? 0);
    expect(age).toBeGreaterThan(0);
    await one.close();
    await two.close();
    const { data } = await subject.root.kv('ops').read(lease.path);
    expect(data).toMatchObject({ state: 'free', fence: expect.any(Number) });
  });

  it('are restored by restoreDrill on a temporary node, where the "canary" callback can read a known secret', async () => {
    const { probe } = await withCanary(subject.root, 'drilled');
    const store = new MemoryStore();
    await using backups = backupSchedule(subject.root, { store, everyMs: 3_600_000 });
    await backups.runNow().catch(() => {});
    const { manifest, passedOver } = await findGoodBackup(store);
    expect(passedOver).toEqual([]);
    const report = await drill({
      source: () => store.read(manifest.snapshot),
      shares: subject.unsealKeys.slice(0, 2),
      login: node => node.withToken(subject.rootToken),
      canary: probe,
    });
    expect(report.snapshot).toMatchObject({ sha256: manifest.sha256, sealedSums: 'opened' });
    const steps = report.steps.map(({ step }) => step);
    expect(steps).toEqual([
      'verify',
      'start',
      'initialize',
      'restore',
      'restart',
      'unseal',
      'login',
      'canary',
      'stop',
    ]);
  });

  it('are restored by restoreDrill on three temporary nodes, where the "canary" callback can read a known secret', async () => {
    const { probe, source, shares, token } = await lostCluster();
    const probed = new Set<string>();
    const report = await drill(
      {
        source,
        shares,
        login: node => node.withToken(token),
        async canary(node) {
          const found = await probe(node);
          if (found) probed.add(node.nodes[0] as string);
          return found;
        },
      },
      3,
    );
    expect(report.nodes).toHaveLength(3);
    expect([...probed].sort()).toEqual([...report.nodes].sort());
    const steps = report.steps.map(({ step }) => step);
    expect(steps.slice(2, 6)).toEqual(['initialize', 'join', 'join', 'restore']);
  });

  it('become a cluster of three voters through rebuildCluster, which then rejects these servers', async () => {
    const { probe, source, shares, token } = await lostCluster();
    const servers = await start({ nodes: 3, timing: 'restore' });
    onTestFinished(() => servers.stop());
    const nodes = restartable(servers);
    const rebuild = () =>
      rebuildCluster(
        nodes,
        source,
        {
          shares,
          restart: ({ id }) => nodes.find(node => node.id === id)?.restart(),
        },
        { probe: node => probe(node.withToken(token)) },
      );
    await whileTimePasses(servers, rebuild());
    expect((await failure(rebuild())).code).toBe('ALREADY_INITIALIZED');
    const root = servers.vault.withToken(token);
    expect((await root.raft.configuration()).servers.map(({ voter }) => voter)).toEqual([true, true, true]);
    for (const { address } of servers.nodes) expect(await probe(root.withNode(address))).toBe(true);
  });

  it('are not restored by restoreDrill on an initialized server or with shares of another cluster', async () => {
    const source = await saved(subject.root);
    const login = (node: VaultClient) => node;
    const canary = async () => true;
    let stopped = false;
    const nodes = subject.nodes.map(node => ({
      id: node.id,
      vault: subject.vault.withNode(node.address),
      restart: async () => {},
    }));
    const start = async (): Promise<DrillServers> => ({
      nodes,
      async stop() {
        stopped = true;
      },
    });
    const used = await failure(restoreDrill({ source, start, login, canary }));
    expect(used.code).toBe('INVALID_INPUT');
    expect(used.message).toContain('start: needs empty servers');
    expect(stopped).toBe(true);
    const foreign = [`${'00'.repeat(32)}01`, `${'11'.repeat(32)}02`];
    const never = async (): Promise<DrillServers> => {
      throw new Error('it was started');
    };
    const error = await failure(restoreDrill({ source, start: never, shares: foreign, login, canary }));
    expect(error.code).toBe('SNAPSHOT_INVALID');
  });
});

/** The cluster is stopped, because a restored node of Vault that reaches it marks itself as removed. */
async function lostCluster() {
  const lost = await startReady({ shares: 3, threshold: 2 });
  try {
    const { probe } = await withCanary(lost.root, 'lost');
    return { probe, source: await saved(lost.root), shares: lost.unsealKeys, token: lost.rootToken };
  } finally {
    await lost.stop();
  }
}

/** These clients want to see their own writes, as new ones do. One from `withNode` would accept a standby's data. */
function restartable({ nodes, vault }: Subject): DrillNode[] {
  return nodes.map(node => ({
    id: node.id,
    vault: vault.withNodes([node.address]),
    async restart() {
      await node.kill();
      await node.start();
    },
  }));
}

async function drill(
  plan: Omit<Parameters<typeof restoreDrill>[0], 'start'>,
  count = 1,
): Promise<Awaited<ReturnType<typeof restoreDrill>>> {
  const sandbox = await start({ nodes: count, timing: 'restore' });
  const servers = { nodes: restartable(sandbox), stop: () => sandbox.stop() };
  return await whileTimePasses(sandbox, restoreDrill({ ...plan, start: async () => servers }));
}

function flipped(bytes: Uint8Array): Uint8Array {
  const copy = bytes.slice();
  copy[copy.length >> 1] = (copy[copy.length >> 1] as number) ^ 1;
  return copy;
}

function bare(response: Awaited<ReturnType<Transport>>) {
  return {
    status: response.status,
    header: (name: string) => response.header(name),
    text: () => response.text(),
  };
}

/** Passes on the first `bytes` bytes, calls `onCut`, and then closes the stream as if it were complete. */
function cutWith(
  stream: ReadableStream<Uint8Array>,
  bytes: number,
  onCut: () => Promise<void> | undefined,
): ReadableStream<Uint8Array> {
  const reader = stream.getReader();
  let left = bytes;
  return new ReadableStream({
    async pull(controller) {
      const { value } = await reader.read();
      if (value !== undefined && value.length < left) {
        left -= value.length;
        controller.enqueue(value);
        return;
      }
      if (value !== undefined) controller.enqueue(value.subarray(0, left));
      await reader.cancel().catch(() => {});
      await onCut();
      controller.close();
    },
  });
}

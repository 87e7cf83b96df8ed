import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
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
  restoreDrill,
  restoreSnapshot,
  saveSnapshot,
  unsealNode,
} from '../../src/lifecycle/index.ts';
import { combine } from '../../src/shamir/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { type Subject, type SubjectNode, start, target } from './target.ts';

const real = target().flavor !== undefined;

/** Lets the time of the fakes pass while a procedure waits by the real clock. */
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
  await subject.eventually('it is done', yielding, { timeoutMs: real ? 110_000 : 36_000_000, everyMs: 50 });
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
  return combine(subject.unsealKeys.slice(0, subject.threshold).map(hex));
}

describe('on a cluster of three', () => {
  let subject: ReadySubject;
  let other: ReadySubject;
  const start = async (): Promise<void> => {
    subject = await startReady({ nodes: 3, timing: 'restore' });
    other = await startReady({ shares: 3, threshold: 2 });
  };
  const stop = async (): Promise<void> => {
    await subject.stop();
    await other.stop();
  };
  beforeAll(start);
  afterAll(stop);
  // Vault sometimes hangs for good at the start of a restore. A second try needs servers that work.
  beforeEach(async ({ task }) => {
    if (task.result?.retryCount) await stop().then(start);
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

  it('a snapshot is saved although the client begins at a standby', async () => {
    const active = await subject.active();
    const facts = await saveSnapshot(await standbyFirst(), new MemoryStore().put('a.snap'), {
      unsealKey: await unsealKeyOf(subject),
    });
    expect(facts).toMatchObject({ leader: active.address, attempts: 1, version: expect.any(String) });
    expect(facts.clusterId).toMatch(/^[0-9a-f-]{36}$/);
    expect(facts.index).toBeGreaterThan(1);
  });

  it('a client of a standby alone is told where the leader is', async () => {
    const [standby] = await subject.standbys();
    const alone = subject.root.withNode((standby as SubjectNode).address);
    const active = await subject.active();
    const error = await failure(saveSnapshot(alone, new MemoryStore().put('a.snap')));
    expect(error.code).toBe('NO_ACTIVE_NODE');
    expect(error.message).toContain(`is a standby and names ${active.address}; give the client all nodes`);
    const restoring = await failure(restoreSnapshot(alone, await saved(subject.root)));
    expect(restoring.code).toBe('NO_ACTIVE_NODE');
  });

  it('backups with a lease are all taken although the client begins at a standby, several in one second', async () => {
    const mount = unique('lease');
    const leader = await findLeader(subject.root);
    await leader.sys.mounts.enable(mount, { type: 'kv', options: { version: '2' } });
    await subject.eventually('the engine takes a value', async () => {
      await leader.kv(mount).write('ready', { yes: true });
      return true;
    });
    const store = new MemoryStore();
    const plan = { store, everyMs: 3_600_000, lease: { mount, path: 'backup' } };
    const schedule = backupSchedule(await standbyFirst(), plan);
    const taken = new Set<string>();
    for (let run = 0; run < 5; run++) taken.add((await schedule.runNow()).snapshot);
    await schedule.stop();
    expect(taken.size).toBe(5);
    expect((await leader.kv(mount).read('backup')).data).toMatchObject({ state: 'free' });
  });

  it('nodes of two clusters in one client are told before anything is done', async () => {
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

  it('a leader that dies in the middle, its stream ending as if all was well, costs a second try', async () => {
    const store = new MemoryStore();
    let dead: SubjectNode | undefined;
    const dying: Transport = async request => {
      const answer = await subject.transport(request);
      if (dead !== undefined || request.method !== 'GET' || !request.path.endsWith('raft/snapshot'))
        return answer;
      dead = subject.nodes.find(node => node.address === request.origin);
      return { ...bare(answer), stream: () => cutWith(answer.stream(), 3000, () => dead?.kill()) };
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

  it('a restore ends when the old value is back on every node', async () => {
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

  it('a snapshot of another cluster is refused, and nothing is changed', async () => {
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

  it('a snapshot of another cluster by force leaves all nodes sealed, and the next steps bring it back', async () => {
    const { mount } = await withCanary(other.root, 'foreign');
    const foreign = await saved(other.root);
    const report: RestoreReport = await whileTimePasses(
      subject,
      restoreSnapshot(subject.root, foreign, { force: true, unsealKey: await unsealKeyOf(other) }),
    );
    expect(report.state).toBe('restart-needed');
    expect(report.nodes.map(({ state }) => state)).toEqual(['sealed', 'sealed', 'sealed']);
    expect(report.nextSteps[1]).toContain('restart every node');
    // While the cluster that the snapshot is of lives and can be reached, followers of Vault call on it, hear that
    // they are no members there, and shut for good.
    for (const node of other.nodes) await node.kill();
    for (const node of subject.nodes) {
      await node.kill();
      await node.start();
    }
    const shares = other.unsealKeys.slice(0, other.threshold);
    const client = subject.vault.withToken(other.rootToken);
    const unsealing = subject.nodes.map(async node => {
      // Vault's followers open, find that they are no members, and shut again.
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
      const found = await subject.eventually(`${node.id} has it`, async () => {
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
    await subject.eventually('the engine takes a value', async () => {
      await subject.root.kv('ops').write('ready', { yes: true });
      return true;
    });
  });
  afterAll(async () => await subject.stop());

  it('are taken by one of two runners, with a manifest, and one that vanished is replaced', async () => {
    const store = new MemoryStore();
    const lease = { mount: 'ops', path: 'backup-lease', ttlMs: 1500 };
    const events: BackupEvent[] = [];
    // A runner that took the lease and was never heard of again.
    const gone = { owner: 'gone', fence: 6, state: 'held', ttlMs: 1500, expiresAt: '' };
    await subject.root.kv('ops').write(lease.path, gone, { cas: 0 });
    const plan = { store, everyMs: 3_600_000, keep: { last: 2 }, lease };
    const one = backupSchedule(subject.root, plan, { onEvent: event => events.push(event) });
    const two = backupSchedule(subject.root, plan, { onEvent: event => events.push(event) });
    await whileTimePasses(
      subject,
      (async () => {
        while (!events.some(event => event.type === 'saved'))
          await new Promise(resolve => setTimeout(resolve, 20));
        // The other one sees that there is nothing left to do.
        while (events.filter(event => event.type === 'planned').length < 2) {
          await new Promise(resolve => setTimeout(resolve, 20));
        }
      })(),
    );
    expect(events.map(event => event.type)).toContain('left-to-another');
    expect(events.filter(event => event.type === 'saved')).toHaveLength(1);
    expect(store.files.size).toBe(2);
    expect(one.newest ?? two.newest).toMatchObject({ format: 1, fence: 7 });
    const age = Math.max(one.ageMs() ?? 0, two.ageMs() ?? 0);
    expect(age).toBeGreaterThan(0);
    await one.stop();
    await two.stop();
    const { data } = await subject.root.kv('ops').read(lease.path);
    expect(data).toMatchObject({ state: 'free', fence: expect.any(Number) });
  });

  it('are restored on a throw-away node, which is opened with the shares and has the canary', async () => {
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

  it('are restored on three throw-away nodes, and each of them has the canary', async () => {
    const { probe } = await withCanary(subject.root, 'drilled by three');
    const source = await saved(subject.root);
    const asked = new Set<string>();
    const report = await drill(
      {
        source,
        shares: subject.unsealKeys.slice(0, 2),
        login: node => node.withToken(subject.rootToken),
        async canary(node) {
          const found = await probe(node);
          if (found) asked.add(node.nodes[0] as string);
          return found;
        },
      },
      3,
    );
    expect(report.nodes).toHaveLength(3);
    expect([...asked].sort()).toEqual([...report.nodes].sort());
    const steps = report.steps.map(({ step }) => step);
    expect(steps.slice(-6)).toEqual(['join', 'join', 'canary', 'canary', 'canary', 'stop']);
  });

  it('are not restored on a server that is in use, and a drill with foreign shares starts nothing', async () => {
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
    expect(used.message).toContain('is initialized already; a drill needs empty servers');
    expect(stopped).toBe(true);
    const foreign = [`${'00'.repeat(32)}01`, `${'11'.repeat(32)}02`];
    const never = async (): Promise<DrillServers> => {
      throw new Error('it was started');
    };
    const error = await failure(restoreDrill({ source, start: never, shares: foreign, login, canary }));
    expect(error.code).toBe('SNAPSHOT_INVALID');
  });
});

async function drill(
  plan: Omit<Parameters<typeof restoreDrill>[0], 'start'>,
  count = 1,
): Promise<Awaited<ReturnType<typeof restoreDrill>>> {
  const sandbox = await start({ nodes: count, timing: 'restore' });
  const nodes = sandbox.nodes.map((node): DrillNode => {
    return {
      id: node.id,
      vault: sandbox.vault.withNode(node.address),
      async restart() {
        await node.kill();
        await node.start();
      },
    };
  });
  const servers = { nodes, stop: () => sandbox.stop() };
  return await whileTimePasses(sandbox, restoreDrill({ ...plan, start: async () => servers }));
}

function flipped(bytes: Uint8Array): Uint8Array {
  const copy = bytes.slice();
  copy[copy.length >> 1] = (copy[copy.length >> 1] as number) ^ 1;
  return copy;
}

function bare(answer: Awaited<ReturnType<Transport>>) {
  return { status: answer.status, header: (name: string) => answer.header(name), text: () => answer.text() };
}

/** So many bytes, then what happens, then an end that looks like the end of all. */
function cutWith(
  stream: ReadableStream<Uint8Array>,
  bytes: number,
  happens: () => Promise<void> | undefined,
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
      await happens();
      controller.close();
    },
  });
}

import { afterEach, describe, expect, it } from 'vitest';
import { VaultError } from '../../../../src/core/errors.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { formatManifest, parseManifest } from '../../../../src/lifecycle/backups/backup-manifest.ts';
import type {
  BackupEvent,
  BackupPlan,
  BackupSchedule,
} from '../../../../src/lifecycle/backups/backup-plan.ts';
import { backupSchedule } from '../../../../src/lifecycle/backups/backup-schedule.ts';
import { findGoodBackup } from '../../../../src/lifecycle/backups/find-good-backup.ts';
import { listBackups } from '../../../../src/lifecycle/backups/list-backups.ts';
import { pruneBackups } from '../../../../src/lifecycle/backups/prune-backups.ts';
import { takeBackup } from '../../../../src/lifecycle/backups/take-backup.ts';
import { verifyBackup } from '../../../../src/lifecycle/backups/verify-backup.ts';
import { watchCluster } from '../../../../src/lifecycle/watch/watch-cluster.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { fixture } from '../../raft/archive/archives.ts';
import { AbortProbe } from '../../seal/abort-probe.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, pieces, ScriptedCluster } from '../scripted-cluster.ts';

const hourMs = 3_600_000;
const running: BackupSchedule[] = [];
afterEach(async () => {
  for (const schedule of running.splice(0)) await schedule.close();
});

interface Run {
  readonly schedule: BackupSchedule;
  readonly events: BackupEvent[];
  readonly types: () => string[];
}

function run(cluster: ScriptedCluster, clock: VirtualClock, plan: BackupPlan, random = () => 0.5): Run {
  const events: BackupEvent[] = [];
  const schedule = backupSchedule(cluster.client({ clock, random }), plan, {
    onEvent: event => events.push(event),
  });
  running.push(schedule);
  return { schedule, events, types: () => events.map(({ type }) => type) };
}

/** Runs pending asynchronous work until `done`, without advancing the clock. */
async function settled(clock: VirtualClock, done: () => boolean): Promise<void> {
  for (let turn = 0; !done(); turn++) {
    if (turn > 500) throw new Error('the condition was never met');
    await clock.settle();
  }
}

const saves = (run: Run) => run.events.filter(event => event.type === 'saved').length;
const snapshots = (store: MemoryStore) =>
  [...store.files.keys()].filter(name => name.endsWith('.snap')).sort();

describe('backupSchedule', () => {
  it('takes a backup immediately if the store is empty, and then at each everyMs', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const store = new MemoryStore();
    const runner = run(new ScriptedCluster('leader'), clock, { store, everyMs: 6 * hourMs });
    await settled(clock, () => runner.types().includes('planned'));
    expect(runner.types()).toEqual(['started', 'saved', 'planned']);
    expect(runner.schedule.ageMs()).toBe(0);
    await clock.advanceUntil(() => saves(runner) === 5, 25 * hourMs, 60_000);
    expect(snapshots(store)).toEqual([
      'vault-20260301T120000Z.snap',
      'vault-20260301T180000Z.snap',
      'vault-20260302T000000Z.snap',
      'vault-20260302T060000Z.snap',
      'vault-20260302T120000Z.snap',
    ]);
  });

  it('takes backups at the times in "at", delayed by jitter', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const store = new MemoryStore();
    const plan = { store, at: ['02:00', '14:00'], jitterMs: 600_000, prefix: 'prod' };
    const runner = run(new ScriptedCluster('leader'), clock, plan);
    await clock.advanceUntil(() => saves(runner) === 3, 48 * hourMs, 60_000);
    expect(snapshots(store)).toEqual([
      'prod-20260301T120000Z.snap',
      'prod-20260301T140500Z.snap',
      'prod-20260302T020500Z.snap',
    ]);
  });

  it('takes one catch-up backup at startup if the newest backup in the store is many intervals old', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const store = new MemoryStore();
    const cluster = new ScriptedCluster('leader');
    const first = run(cluster, clock, { store, everyMs: hourMs });
    await settled(clock, () => saves(first) === 1);
    await first.schedule.close();
    await clock.advance(30 * hourMs);
    const second = run(cluster, clock, { store, everyMs: hourMs });
    await settled(clock, () => second.types().includes('planned'));
    expect(second.events[0]).toEqual({
      type: 'started',
      at: new Date('2026-03-02T18:00Z'),
      overdueMs: 29 * hourMs,
    });
    expect(saves(second)).toBe(1);
  });

  it('catches up after a system suspend, during which the monotonic clock stops', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const runner = run(new ScriptedCluster('leader'), clock, {
      store: new MemoryStore(),
      everyMs: 8 * hourMs,
    });
    await settled(clock, () => runner.types().includes('planned'));
    clock.sleepMachine(20 * hourMs);
    await clock.advanceUntil(() => saves(runner) === 2, 120_000, 1000);
    expect(runner.events.filter(event => event.type === 'started').at(-1)).toMatchObject({
      overdueMs: 12 * hourMs + 60_000,
    });
  });

  it('retries a failed backup with exponential backoff, reports the backup age, and recovers', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    const runner = run(cluster, clock, { store, everyMs: 6 * hourMs });
    await settled(clock, () => saves(runner) === 1);
    store.onCommit = () => {
      throw new Error('the bucket is read-only');
    };
    const failed = () => runner.events.filter(event => event.type === 'failed');
    await clock.advanceUntil(() => failed().length === 4, 7 * hourMs, 1000);
    expect(failed().map(event => event.retryInMs)).toEqual([5000, 10_000, 20_000, 40_000]);
    expect(failed()[0]).toMatchObject({
      code: 'SNAPSHOT_NOT_TAKEN',
      message: 'saveSnapshot: the sink failed and nothing was stored: the bucket is read-only',
      ageMs: 6 * hourMs,
    });
    expect(snapshots(store)).toHaveLength(1);
    expect(store.open).toBe(0);
    store.onCommit = () => {};
    await clock.advanceUntil(() => saves(runner) === 2, 60_000, 1000);
    expect(runner.schedule.ageMs()).toBeLessThan(60_000);
  });

  it('does not apply jitterMs again to the retry of a failed backup', { tags: 'heavy' }, async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const store = new MemoryStore();
    const chances = [0.5, 0.5, 0.1];
    const random = () => chances.shift() ?? 0.9;
    const plan = { store, everyMs: 6 * hourMs, jitterMs: hourMs };
    const runner = run(new ScriptedCluster('leader'), clock, plan, random);
    await settled(clock, () => runner.types().includes('planned'));
    store.onCommit = () => {
      throw new Error('the bucket is read-only');
    };
    const failed = () => runner.events.filter(event => event.type === 'failed');
    await clock.advanceUntil(() => failed().length === 1, 8 * hourMs, 1000);
    store.onCommit = () => {};
    await clock.advanceUntil(() => saves(runner) === 2, 10_000, 1000);
  });

  it('backs up a cluster that was sealed at startup once it is unsealed, despite a recent backup of another cluster and prefix', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1, 12));
    const store = new MemoryStore();
    const other = new ScriptedCluster('leader');
    other.node(0).clusterId = '22222222-2222-2222-2222-222222222222';
    await takeBackup(other.client({ clock }), store, { prefix: 'other' });
    const cluster = new ScriptedCluster('sealed');
    const runner = run(cluster, clock, { store, everyMs: 24 * hourMs });
    await clock.advance(10 * 60_000);
    cluster.node(0).state = 'leader';
    await clock.advanceUntil(() => saves(runner) === 1, 120_000, 1000);
    expect(runner.schedule.newest?.clusterId).toBe('11111111-1111-1111-1111-111111111111');
  });

  it('does not count a backup dated in the future for scheduling or retention', async () => {
    const store = new MemoryStore();
    const cluster = new ScriptedCluster('leader');
    const wrong = new VirtualClock(Date.UTC(2136, 0, 1));
    const ahead = await takeBackup(cluster.client({ clock: wrong }), store);
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 1 } });
    await clock.advance(90 * 60_000);
    expect(saves(runner)).toBe(2);
    expect(runner.schedule.ageMs()).toBe(30 * 60_000);
    expect(snapshots(store)).toEqual(['vault-20260301T010000Z.snap', ahead.snapshot]);
    expect((await findGoodBackup(store)).manifest.snapshot).toBe('vault-20260301T010000Z.snap');
  });

  it.each([
    ['back by 30 days', -720 * hourMs, 3, undefined],
    ['forward by 30 days', 720 * hourMs, 3, 720 * hourMs],
    ['back by a second', -1000, 2, -1000],
  ])('keeps taking backups after the clock is set %s', async (_, jumpMs, expected, ageMs) => {
    for (const times of [{ everyMs: 6 * hourMs }, { at: ['06:00'] }]) {
      const clock = new VirtualClock(Date.UTC(2026, 2, 1));
      const runner = run(new ScriptedCluster('leader'), clock, { store: new MemoryStore(), ...times });
      await settled(clock, () => runner.types().includes('planned'));
      clock.sleepMachine(jumpMs);
      expect(runner.schedule.ageMs()).toBe(ageMs);
      await clock.advance(7 * hourMs);
      expect(saves(runner)).toBe(expected);
    }
  });

  it('keeps taking backups after the clock is set back to the time of earlier ones', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const runner = run(new ScriptedCluster('leader'), clock, { store: new MemoryStore(), everyMs: hourMs });
    await clock.advance(12.5 * hourMs);
    const before = saves(runner);
    clock.sleepMachine(-9 * hourMs);
    await clock.advance(6 * hourMs);
    expect(saves(runner) - before).toBe(5);
  });

  it('takes one backup when the clock jumps ahead, keeps the older ones, and returns to its interval', async () => {
    const [clock, store] = [new VirtualClock(), new MemoryStore()];
    run(new ScriptedCluster('leader'), clock, { store, everyMs: hourMs, keep: { hourly: 24 } });
    await clock.advance(60_000);
    clock.sleepMachine(9000 * hourMs);
    await clock.advance(1.5 * hourMs);
    expect(snapshots(store)).toHaveLength(3);
  });

  it('prunes nothing after a failed backup, until its retry succeeds', async () => {
    const [clock, store] = [new VirtualClock(), new MemoryStore()];
    const cluster = new ScriptedCluster('leader');
    for (const _ of [1, 2]) await takeBackup(cluster.client({ clock }), store);
    await clock.advance(2 * hourMs);
    const { put } = store;
    store.put = () => {
      throw new Error('the store is full');
    };
    const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 1 } });
    await settled(clock, () => runner.types().includes('failed'));
    await clock.settle();
    expect(snapshots(store)).toHaveLength(2);
    store.put = put;
    await clock.advanceUntil(() => runner.types().includes('removed'), hourMs, 10_000);
    expect(snapshots(store)).toHaveLength(1);
  });

  it('prunes after each successful backup, and never after a failure', { tags: 'heavy' }, async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const store = new MemoryStore();
    const cluster = new ScriptedCluster('leader');
    const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 2, daily: 3 } });
    await clock.advanceUntil(() => saves(runner) === 60, 61 * hourMs, hourMs);
    await settled(clock, () => runner.types().at(-1) === 'planned');
    expect(snapshots(store)).toEqual([
      'vault-20260301T230000Z.snap',
      'vault-20260302T230000Z.snap',
      'vault-20260303T100000Z.snap',
      'vault-20260303T110000Z.snap',
    ]);
    cluster.node(0).state = 'dead';
    await clock.advance(3 * hourMs);
    expect(runner.types().filter(type => type === 'failed').length).toBeGreaterThan(10);
    expect(snapshots(store)).toHaveLength(4);
    expect(runner.schedule.ageMs()).toBeGreaterThanOrEqual(3 * hourMs);
  });

  it('keeps the files of another tool, and reports each once', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const store = new MemoryStore();
    const foreign = ['raft-20250101T000000Z.snap', 'vault-20250101T000000Z.snap'];
    for (const name of foreign) store.files.set(name, archive);
    const runner = run(new ScriptedCluster('leader'), clock, { store, everyMs: hourMs, keep: { last: 1 } });
    await clock.advanceUntil(() => saves(runner) === 2, 2 * hourMs, hourMs);
    store.files.set('notes.txt', archive);
    await clock.advanceUntil(() => saves(runner) === 4, 3 * hourMs, hourMs);
    const reports = runner.events.flatMap(event =>
      event.type === 'removed' && event.leftAlone ? [event.leftAlone] : [],
    );
    expect(reports).toEqual([foreign, ['notes.txt']]);
    expect(snapshots(store)).toEqual(expect.arrayContaining(foreign));
  });

  it('neither counts nor prunes the backups with another prefix', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const store = new MemoryStore();
    const cluster = new ScriptedCluster('leader');
    for (const _ of [1, 2]) await takeBackup(cluster.client({ clock }), store, { prefix: 'staging' });
    const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 1 } });
    await settled(clock, () => runner.types().includes('planned'));
    expect(runner.types()).toEqual(['started', 'saved', 'planned']);
  });

  it('does not postpone its next backup because a clone of the cluster wrote one to the same store', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const store = new MemoryStore();
    const cluster = new ScriptedCluster('leader');
    const runner = run(cluster, clock, { store, everyMs: hourMs });
    await settled(clock, () => runner.types().includes('planned'));
    await clock.advance(hourMs / 2);
    const ofCopy = {
      ...(await takeBackup(cluster.client({ clock }), store)),
      members: ['copy@sandbox:8201'],
    };
    store.files.set(`${ofCopy.snapshot}.json`, formatManifest(ofCopy));
    await clock.advanceUntil(() => saves(runner) === 2, hourMs / 2 + 60_000, 60_000);
  });

  it.each([
    ['the same cluster', 'node1@10.0.0.1:8201', ['planned']],
    ['a restored clone', 'copy@sandbox:8201', ['started', 'saved', 'planned']],
  ])(
    'skips the startup backup only if a recent backup lists the leader as a raft member: backup of %s',
    async (_, member, types) => {
      const [clock, store, cluster] = [new VirtualClock(), new MemoryStore(), new ScriptedCluster('leader')];
      const recent = { ...(await takeBackup(cluster.client({ clock }), store)), members: [member] };
      const legacy = {
        ...recent,
        snapshot: 'vault-20250101T000000Z.snap',
        takenAt: '2025-01-01T00:00:00.000Z',
        members: undefined,
      };
      for (const one of [legacy, recent])
        store.files.set(one.snapshot, archive).set(`${one.snapshot}.json`, formatManifest(one));
      await clock.advance(60_000);
      const transport: Transport = async request => {
        const response = await cluster.transport(request);
        if (!request.path.endsWith('sys/leader')) return response;
        const body = {
          ...JSON.parse(await response.text()),
          leader_cluster_address: 'https://10.0.0.1:8201',
        };
        return { ...response, text: async () => JSON.stringify(body) };
      };
      const events: BackupEvent[] = [];
      const onEvent = (event: BackupEvent): void => void events.push(event);
      running.push(
        backupSchedule(cluster.client({ clock, transport }), { store, everyMs: hourMs }, { onEvent }),
      );
      await settled(clock, () => events.at(-1)?.type === 'planned');
      expect(events.map(({ type }) => type).filter(type => type !== 'removed')).toEqual(types);
      expect(running[0]?.ageMs()).toBe(types.includes('saved') ? 0 : 60_000);
    },
  );

  it('has an ageMs() that lets watchCluster report a backup as too old', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const { schedule, types } = run(cluster, clock, { store: new MemoryStore(), everyMs: hourMs });
    await settled(clock, () => types().includes('planned'));
    await schedule.close();
    await clock.advance(3 * hourMs);
    const control = new AbortController();
    const watch = watchCluster(cluster.client({ clock }), {
      signal: control.signal,
      snapshotAgeMs: () => schedule.ageMs(),
      limits: { snapshotAgeMs: 2 * hourMs },
    });
    const events: unknown[] = [];
    for (let event = await watch.next(); event.done !== true; event = await watch.next()) {
      events.push(event.value);
      if (event.value.type === 'snapshot-too-old') break;
    }
    control.abort();
    expect(events).toContainEqual(
      expect.objectContaining({ type: 'snapshot-too-old', phase: 'begin', ageMs: 3 * hourMs }),
    );
  });

  it('takes a backup on runNow() even if none is due, and rejects if it fails', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const store = new MemoryStore();
    const runner = run(new ScriptedCluster('leader'), clock, { store, everyMs: 24 * hourMs });
    await settled(clock, () => runner.types().includes('planned'));
    await clock.advance(90_000);
    const manifest = await runner.schedule.runNow();
    expect(manifest.snapshot).toBe('vault-20260301T000130Z.snap');
    expect(runner.schedule.newest).toEqual(manifest);
    const error = await failure(
      (async () => {
        store.onCommit = () => {
          throw new Error('full');
        };
        await clock.advance(1000);
        await runner.schedule.runNow();
      })(),
    );
    expect(error.code).toBe('SNAPSHOT_NOT_TAKEN');
  });

  it('yields its events to a for-await loop, which finishes on close()', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const { schedule } = run(new ScriptedCluster('leader'), clock, {
      store: new MemoryStore(),
      everyMs: hourMs,
    });
    const types: string[] = [];
    const reading = (async () => {
      for await (const event of schedule.events) types.push(event.type);
    })();
    await settled(clock, () => types.includes('planned'));
    await schedule.close();
    await reading;
    expect(types).toEqual(['started', 'saved', 'planned']);
    expect(clock.timers).toBe(0);
  });

  it('leaves no partial files and releases the lease when it is stopped during a backup', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    const lease = { mount: 'kv', path: 'lease' };
    let stopping: Promise<void> | undefined;
    cluster.node(0).snapshot = function* stopped() {
      for (const piece of pieces(archive)) {
        stopping ??= runner.schedule.close();
        yield piece;
      }
    };
    const runner = run(cluster, clock, { store, everyMs: hourMs, lease });
    await settled(clock, () => stopping !== undefined);
    await stopping;
    expect(store.files.size + store.open).toBe(0);
    expect(cluster.secrets.get('kv/data/lease')?.data).toMatchObject({ state: 'free', fence: 1 });
    expect(clock.timers).toBe(0);
  });

  it.each([
    [{ store: new MemoryStore() }, 'plan: needs one of "everyMs" and "at"'],
    [{ store: new MemoryStore(), everyMs: hourMs, keep: {} }, 'keep: must keep something'],
    [
      { store: new MemoryStore(), everyMs: hourMs, lease: { mount: 'kv', path: 'l', ttlMs: 5 } },
      'lease.ttlMs: must be a number of milliseconds, 1000 or more',
    ],
  ])('throws immediately for an invalid plan (case %#)', (plan, message) => {
    const vault = new ScriptedCluster('leader').client();
    expect(() => backupSchedule(vault, plan as BackupPlan)).toThrow(message);
  });

  it.each([
    [
      'a lease that is passed in the options rather than the plan',
      {},
      { lease: { mount: 'kv', path: 'lease' } },
      'lease: is not an option',
    ],
    ['retention rules in the options', {}, { keep: { last: 1 } }, 'keep: is not an option'],
    ['planOnly in the plan', { planOnly: true }, {}, 'planOnly'],
    ['planOnly in the options', {}, { planOnly: true }, 'planOnly'],
  ])('rejects, instead of ignoring, %s', (_, more, options, message) => {
    const vault = new ScriptedCluster('leader').client({ clock: new VirtualClock() });
    const plan = { store: new MemoryStore(), everyMs: hourMs, ...(more as object) };
    expect(() => backupSchedule(vault, plan, options as object)).toThrow(message);
  });

  it.each<[string, (schedule: BackupSchedule, control: AbortController) => unknown]>([
    ['its signal aborts', (_, control) => control.abort()],
    ['it is disposed of', schedule => schedule[Symbol.asyncDispose]()],
  ])('takes no further backup once %s', async (_, stop) => {
    const [clock, store, control] = [new VirtualClock(), new MemoryStore(), new AbortController()];
    const vault = new ScriptedCluster('leader').client({ clock });
    const schedule = backupSchedule(vault, { store, everyMs: 60_000 }, { signal: control.signal });
    await settled(clock, () => schedule.newest !== undefined);
    await stop(schedule, control);
    await clock.advance(120_000);
    expect([snapshots(store).length, clock.timers]).toEqual([1, 0]);
  });

  it('sends no request if its signal is already aborted', async () => {
    const [clock, cluster] = [new VirtualClock(), new ScriptedCluster('leader')];
    const plan = { store: new MemoryStore(), everyMs: hourMs };
    backupSchedule(cluster.client({ clock }), plan, { signal: AbortSignal.abort() });
    await clock.settle();
    expect(cluster.seen).toEqual([]);
  });

  it.each([
    ['15 minutes', { at: ['02:00'] }, 900_000],
    ['everyMs', { everyMs: 30_000 }, 30_000],
  ])('limits the backoff to %s', async (_, times, maxMs) => {
    const [clock, store] = [new VirtualClock(), new MemoryStore()];
    store.list = () => Promise.reject(new Error('the store is down'));
    const { events } = run(new ScriptedCluster('leader'), clock, { store, ...times });
    await clock.advance(3 * maxMs);
    expect(events.at(-1)).toMatchObject({ type: 'failed', retryInMs: maxMs });
  });

  it('takes a backup at startup despite a recent backup of another cluster under the same prefix', async () => {
    const [clock, store, other] = [new VirtualClock(), new MemoryStore(), new ScriptedCluster('leader')];
    other.node(0).clusterId = '22222222-2222-2222-2222-222222222222';
    await takeBackup(other.client({ clock }), store);
    const cluster = new ScriptedCluster('dead', 'sealed', 'leader');
    const runner = run(cluster, clock, { store, everyMs: hourMs });
    await settled(clock, () => runner.types().includes('planned'));
    expect(runner.types()).toEqual(['started', 'saved', 'planned']);
  });

  it('backs up right after an unseal if the store has only a backup of another cluster', async () => {
    const [clock, store, other] = [new VirtualClock(), new MemoryStore(), new ScriptedCluster('leader')];
    other.node(0).clusterId = '22222222-2222-2222-2222-222222222222';
    await takeBackup(other.client({ clock }), store);
    const cluster = new ScriptedCluster('sealed');
    const runner = run(cluster, clock, { store, everyMs: 24 * hourMs });
    await settled(clock, () => runner.types().includes('planned'));
    cluster.node(0).state = 'leader';
    await clock.advance(60_000);
    expect(saves(runner)).toBe(1);
  });

  it('reports the files that it has pruned', async () => {
    const [clock, store] = [new VirtualClock(), new MemoryStore()];
    const { events } = run(new ScriptedCluster('leader'), clock, {
      store,
      everyMs: 60_000,
      keep: { last: 1 },
    });
    await clock.advance(60_000);
    expect(events.filter(({ type }) => type === 'removed')).toMatchObject([
      { names: ['vault-20260101T000000Z.snap.json', 'vault-20260101T000000Z.snap'] },
    ]);
  });

  it('reports CLUSTER_MISMATCH and takes no backup if the nodes belong to two clusters', async () => {
    const clock = new VirtualClock(0);
    const cluster = new ScriptedCluster('leader', 'leader');
    cluster.node(1).clusterId = '22222222-2222-2222-2222-222222222222';
    const store = new MemoryStore();
    const runner = run(cluster, clock, { store, everyMs: hourMs });
    await settled(clock, () => runner.events.length > 0);
    expect(runner.events[0]).toMatchObject({ type: 'failed', code: 'CLUSTER_MISMATCH' });
    expect(store.files.size).toBe(0);
  });
});

describe('backupSchedule with a lease', () => {
  const lease = { mount: 'kv', path: 'lease', ttlMs: 60_000 };

  it('lets only one of several runners take each backup', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    let seed = 0.1;
    const runs = [1, 2, 3, 4].map(() => {
      seed += 0.1;
      const own = seed;
      return run(cluster, clock, { store, everyMs: hourMs, lease }, () => own);
    });
    const all = () => runs.reduce((sum, runner) => sum + saves(runner), 0);
    await clock.advanceUntil(() => all() >= 12, 13 * hourMs, 5000);
    await clock.advance(120_000);
    expect(all()).toBe(12);
    expect(snapshots(store)).toHaveLength(12);
    const fences = (await listBackups(store)).backups.map(manifest => manifest.fence as number);
    // Each backup was taken under a later lease than the one before.
    expect(fences).toEqual([...new Set(fences)].sort((a, b) => b - a));
  });

  it('takes over the lease of a dead runner only after ttlMs without a renewal', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const abandoned = {
      owner: 'gone',
      fence: 41,
      state: 'held',
      ttlMs: 60_000,
      expiresAt: '2000-01-01T00:00:00Z',
    };
    cluster.secrets.set('kv/data/lease', { data: abandoned, version: 9 });
    const runner = run(cluster, clock, { store: new MemoryStore(), everyMs: hourMs, lease });
    await clock.advance(55_000);
    expect(saves(runner)).toBe(0);
    await clock.advanceUntil(() => saves(runner) === 1, 30_000, 1000);
    expect(runner.schedule.newest?.fence).toBe(42);
  });

  it('renews the lease during a long backup, so that no other runner takes it over', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    cluster.node(0).snapshot = async function* slow() {
      for (const piece of pieces(archive, 1 + (archive.length >> 2))) {
        await new Promise<void>(resolve => clock.schedule(100_000, resolve));
        yield piece;
      }
    };
    const store = new MemoryStore();
    const runner = run(cluster, clock, { store, everyMs: hourMs, lease }, () => 0.2);
    const otherRunner = run(cluster, clock, { store, everyMs: hourMs, lease }, () => 0.7);
    await clock.advanceUntil(() => saves(runner) + saves(otherRunner) === 1, 500_000, 1000);
    await clock.advance(120_000);
    expect(saves(runner) + saves(otherRunner)).toBe(1);
    expect([...runner.types(), ...otherRunner.types()]).not.toContain('failed');
  });

  it('aborts a backup and stores nothing if the lease is lost during it', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const store = new MemoryStore();
    cluster.node(0).snapshot = function* stolen() {
      yield* pieces(archive);
      const { version } = cluster.secrets.get('kv/data/lease') as { version: number };
      const data = { owner: 'thief', fence: 8, state: 'held', ttlMs: 60_000, expiresAt: '' };
      cluster.secrets.set('kv/data/lease', { data, version: version + 1 });
    };
    const runner = run(cluster, clock, { store, everyMs: hourMs, lease });
    await settled(clock, () => runner.types().includes('failed'));
    expect(runner.events.at(-1)).toMatchObject({
      code: 'CHECK_AND_SET_FAILED',
      message: 'backup: the lease was lost to another runner',
    });
    expect(store.files.size + store.open).toBe(0);
    expect(cluster.secrets.get('kv/data/lease')?.data).toMatchObject({ owner: 'thief' });
  });

  it('keeps the lease if a renewal was applied but its response was lost', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const inner = cluster.transport;
    let writes = 0;
    const vault = cluster.client({
      clock,
      async transport(request) {
        const response = await inner(request);
        if (request.method === 'POST' && request.path.includes('kv/data') && ++writes === 2) {
          throw Object.assign(new Error('reset'), { code: 'ECONNRESET' });
        }
        return response;
      },
    });
    cluster.node(0).snapshot = async function* slow() {
      await new Promise<void>(resolve => clock.schedule(40_000, resolve));
      yield* pieces(archive);
    };
    const events: BackupEvent[] = [];
    const plan = { store: new MemoryStore(), everyMs: hourMs, lease };
    const schedule = backupSchedule(vault, plan, { onEvent: event => events.push(event) });
    running.push(schedule);
    await clock.advanceUntil(
      () => events.some(({ type }) => type === 'saved' || type === 'failed'),
      120_000,
      1000,
    );
    expect(events.map(({ type }) => type)).toContain('saved');
    expect(writes).toBeGreaterThan(2);
  });

  it('rejects runNow() with a retryable error while another runner holds the lease', async () => {
    const clock = new VirtualClock(Date.UTC(2026, 2, 1));
    const cluster = new ScriptedCluster('leader');
    const data = { owner: 'other', fence: 1, state: 'held', ttlMs: 60_000, expiresAt: '' };
    cluster.secrets.set('kv/data/lease', { data, version: 1 });
    const runner = run(cluster, clock, { store: new MemoryStore(), everyMs: hourMs, lease });
    const error = await failure(runner.schedule.runNow());
    expect(error.message).toBe('backup: another runner holds the lease');
    expect(error.retryable).toBe(true);
  });
});

describe('a backup', () => {
  const taken = async (store: MemoryStore, options = {}) =>
    await takeBackup(new ScriptedCluster('leader').client({ clock: new VirtualClock() }), store, options);

  it('is stored with a manifest that describes it', async () => {
    const store = new MemoryStore();
    const manifest = await taken(store, { prefix: 'eu-1' });
    expect([...store.files.keys()]).toEqual([
      'eu-1-20260101T000000Z.snap',
      'eu-1-20260101T000000Z.snap.json',
    ]);
    expect(parseManifest(store.files.get('eu-1-20260101T000000Z.snap.json') as Uint8Array)).toEqual(manifest);
    expect(manifest).toMatchObject({
      format: 1,
      takenAt: '2026-01-01T00:00:00.000Z',
      bytes: archive.length,
      version: '2.7.2',
      clusterId: '11111111-1111-1111-1111-111111111111',
      leader: 'http://10.0.0.1:8200',
    });
    expect((await verifyBackup(store, manifest)).ok).toBe(true);
  });

  it('gets a unique name even if several are taken in one second', async () => {
    const store = new MemoryStore();
    await taken(store);
    await Promise.all([taken(store), taken(store)]);
    expect(snapshots(store)).toEqual([
      'vault-20260101T000000.000Z.snap',
      'vault-20260101T000000.001Z.snap',
      'vault-20260101T000000Z.snap',
    ]);
    expect((await listBackups(store)).backups).toHaveLength(3);
    const nowMs = Date.UTC(2026, 0, 3);
    await pruneBackups(store, { last: 1 }, { nowMs });
    expect(snapshots(store)).toHaveLength(1);
  });

  it('is discarded if the store returns different bytes when it is read back', async () => {
    const store = new MemoryStore();
    store.read = async function* rotten() {
      const bytes = archive.slice();
      bytes[9000] = (bytes[9000] as number) ^ 1;
      yield bytes;
    };
    const error = await failure(taken(store));
    expect(error.code).toBe('SNAPSHOT_INVALID');
    expect(error.message).toMatch(/^vault-20260101T000000Z.snap, read back from its store: /);
    expect(store.files.size + store.open).toBe(0);
  });

  it('is not read back with readBack: false', async () => {
    const store = new MemoryStore();
    store.read = () => {
      throw new Error('the bucket is write-only');
    };
    await taken(store, { readBack: false });
    expect(store.files.size).toBe(2);
  });

  it('gets another file name if a snapshot or a manifest already has the intended name', async () => {
    const store = new MemoryStore();
    store.files.set('vault-20260101T000000Z.snap', archive);
    store.files.set('vault-20260101T000000.000Z.snap.json', new Uint8Array());
    expect((await taken(store)).snapshot).toBe('vault-20260101T000000.001Z.snap');
  });

  it('fails verifyBackup if its snapshot file was replaced with another intact snapshot', async () => {
    const store = new MemoryStore();
    const manifest = await taken(store);
    store.files.set(manifest.snapshot, fixture('openbao-2.6').bytes);
    expect((await verifyBackup(store, manifest)).ok).toBe(false);
  });

  it('is discarded if its manifest cannot be written', async () => {
    const store = new MemoryStore();
    store.onCommit = name => {
      if (name.endsWith('.json')) throw new Error('the disk is full');
    };
    await expect(taken(store)).rejects.toThrow('the disk is full');
    expect(store.files.size + store.open).toBe(0);
  });

  it('is rejected if its prefix is invalid or could be a path', async () => {
    for (const prefix of ['../x', 'A', '', 'a b']) {
      expect((await failure(taken(new MemoryStore(), { prefix }))).message).toContain(
        'prefix: must consist of at most 64 lowercase letters',
      );
    }
  });

  it('is skipped and reported by findGoodBackup if it is damaged', async () => {
    const store = new MemoryStore();
    const clock = new VirtualClock();
    const vault = new ScriptedCluster('leader').client({ clock });
    const older = await takeBackup(vault, store);
    await clock.advance(60_000);
    const newer = await takeBackup(vault, store);
    const bytes = (store.files.get(newer.snapshot) as Uint8Array).slice();
    bytes[5000] = (bytes[5000] as number) ^ 1;
    store.files.set(newer.snapshot, bytes);
    const found = await findGoodBackup(store);
    expect(found.manifest).toEqual(older);
    expect(found.passedOver).toEqual([{ snapshot: newer.snapshot, problem: expect.any(String) }]);
    store.files.delete(older.snapshot);
    const error = await failure(findGoodBackup(store));
    expect(error.message).toContain(`no backup is good: ${newer.snapshot}: `);
    store.files.clear();
    expect((await failure(findGoodBackup(store))).message).toContain(
      'there is no verified backup in this store',
    );
  });
});

describe('an unreadable manifest', () => {
  async function threeBackups() {
    const [store, clock, cluster] = [new MemoryStore(), new VirtualClock(), new ScriptedCluster('leader')];
    const take = async () => {
      await clock.advance(hourMs);
      return await takeBackup(cluster.client({ clock }), store);
    };
    const [oldest, middle, newest] = [await take(), await take(), await take()];
    const { read } = store;
    const failReads = (isFailing: (name: string) => boolean, error = new Error('its KMS key is gone')) => {
      store.read = name => {
        if (isFailing(name)) throw error;
        return read.call(store, name);
      };
    };
    return { store, clock, cluster, oldest, middle, newest, failReads };
  }

  it('does not hide a good backup, and is reported', async () => {
    const { store, oldest, middle, newest, failReads } = await threeBackups();
    failReads(name => !name.startsWith(middle.snapshot));
    const found = {
      manifest: middle,
      passedOver: [
        { snapshot: newest.snapshot, problem: 'its manifest cannot be read: its KMS key is gone' },
      ],
      nextSteps: [expect.stringContaining('is not the newest snapshot')],
    };
    expect(await findGoodBackup(store, { clusterId: middle.clusterId })).toEqual(found);
    expect(await findGoodBackup(store)).toEqual({
      ...found,
      nextSteps: [
        expect.stringContaining(`${oldest.snapshot} cannot be read and may be of another`),
        ...found.nextSteps,
      ],
    });
  });

  it('makes findGoodBackup throw if no other manifest is readable, or if the read error is retryable', async () => {
    const { store, newest, failReads } = await threeBackups();
    failReads(() => true);
    await expect(findGoodBackup(store)).rejects.toThrow(/^its KMS key is gone$/);
    failReads(
      name => name.startsWith(newest.snapshot),
      new VaultError('NETWORK', 'down', { retryable: true }),
    );
    expect((await failure(findGoodBackup(store))).code).toBe('NETWORK');
  });

  it('makes backupSchedule report that pruning failed, delete nothing, and plan the next backup on time', async () => {
    const { store, clock, cluster, failReads } = await threeBackups();
    failReads(name => name.endsWith('.json'));
    const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 1 } });
    await settled(clock, () => runner.types().includes('planned'));
    expect(runner.types()).toEqual(['started', 'saved', 'failed', 'planned']);
    expect(runner.events[2]).toMatchObject({
      message: 'old backups could not be removed: its KMS key is gone',
    });
    expect(runner.events[3]).toMatchObject({ atMs: clock.nowMs() + hourMs });
    expect(snapshots(store)).toHaveLength(4);
  });
});

describe('listing and pruning a backup store', () => {
  it('listBackups omits a backup that is deleted during the listing, but throws other read errors', async () => {
    const store = new MemoryStore();
    const clock = new VirtualClock();
    const vault = new ScriptedCluster('leader').client({ clock });
    const older = await takeBackup(vault, store);
    await clock.advance(60_000);
    const newer = await takeBackup(vault, store);
    const { read } = store;
    store.read = name => {
      store.files.delete(`${older.snapshot}.json`);
      store.files.delete(older.snapshot);
      return read.call(store, name);
    };
    expect(await listBackups(store)).toEqual({ backups: [newer], unverified: [], broken: [] });
    store.read = () => {
      throw new Error('the bucket is not allowed to be read');
    };
    await expect(listBackups(store)).rejects.toThrow('not allowed to be read');
  });

  it('only snapshots with a matching manifest are listed as backups, and unknown files are kept', async () => {
    const store = new MemoryStore();
    const manifest = await takeBackup(
      new ScriptedCluster('leader').client({ clock: new VirtualClock() }),
      store,
    );
    const other = 'vault-20250101T000000Z.snap';
    store.files.set(other, archive);
    store.files.set('vault-20240101T000000Z.snap.json', formatManifest(manifest));
    store.files.set('vault-20230101T000000Z.snap', archive);
    store.files.set('vault-20230101T000000Z.snap.json', new TextEncoder().encode('{"format":1}'));
    store.files.set('notes.txt', new Uint8Array(3));
    store.files.set('holiday.json', new Uint8Array(3));
    const list = await listBackups(store);
    expect(list.backups).toEqual([manifest]);
    expect(list.unverified).toEqual([other]);
    expect(list.broken).toEqual(['vault-20230101T000000Z.snap.json', 'vault-20240101T000000Z.snap.json']);

    const removed = await pruneBackups(store, { last: 1 }, { nowMs: Date.UTC(2026, 0, 2) });
    expect(removed).toEqual([]);
    expect(store.files.has(manifest.snapshot)).toBe(true);
    expect(store.files.has('notes.txt') && store.files.has('holiday.json')).toBe(true);
  });

  it('pruneBackups keeps a backup whose manifest has a newer, unknown format version', async () => {
    const store = new MemoryStore();
    const clock = new VirtualClock();
    const vault = new ScriptedCluster('leader').client({ clock });
    const { snapshot, ...facts } = await takeBackup(vault, store);
    const later = new TextEncoder().encode(JSON.stringify({ ...facts, snapshot, format: 2 }));
    store.files.set(`${snapshot}.json`, later);
    await clock.advance(72 * hourMs);
    await takeBackup(vault, store);
    expect(await pruneBackups(store, undefined, { nowMs: clock.nowMs() })).toEqual([]);
    expect(store.files.has(snapshot)).toBe(true);
  });

  it('pruneBackups deletes nothing if the store has no verified backup', async () => {
    const store = new MemoryStore();
    store.files.set('vault-20230101T000000Z.snap', archive);
    expect(await pruneBackups(store, { last: 1 }, { nowMs: Date.UTC(2026, 0, 2) })).toEqual([]);
    expect(store.files.size).toBe(1);
  });

  it('pruneBackups deletes a manifest after its snapshot, so an interrupted run can be completed', async () => {
    const store = new MemoryStore();
    const clock = new VirtualClock();
    const vault = new ScriptedCluster('leader').client({ clock });
    for (let at = 0; at < 3; at++) {
      await takeBackup(vault, store);
      await clock.advance(60_000);
    }
    const order: string[] = [];
    store.delete = async name => {
      order.push(name);
      store.files.delete(name);
      if (order.length === 3) throw new Error('cut off');
    };
    await expect(pruneBackups(store, { last: 1 }, { nowMs: clock.nowMs() })).rejects.toThrow('cut off');
    expect(order.map(name => name.endsWith('.json'))).toEqual([false, true, false]);
    const list = await listBackups(store);
    expect(list).toMatchObject({ broken: [expect.any(String)], unverified: [] });
    expect(await pruneBackups(store, { last: 1 }, { nowMs: clock.nowMs() })).toEqual(list.broken);
    expect(store.files.size).toBe(2);
  });
});

it.each([
  ['checks the nodes', /^seal-status$/],
  ['searches for the leader that holds its lease', /leader$/],
  ['reads its lease', /lease$/],
])('closing a backup schedule aborts its pending request while it %s', async (_, at) => {
  const cluster = new ScriptedCluster('leader', 'standby');
  const clock = new VirtualClock();
  const probe = new AbortProbe(at);
  const vault = cluster.client({ clock, transport: probe.wrap(cluster.transport) });
  const plan = { store: new MemoryStore(), everyMs: hourMs, lease: { mount: 'kv', path: 'lease' } };
  const schedule = backupSchedule(vault, plan);
  probe.signal.addEventListener('abort', () => void schedule.close());
  await settled(clock, () => probe.signal.aborted);
  await schedule.close();
  expect(probe.hasAbortedRequest).toBe(true);
});

it("backupSchedule prunes nothing while the store's listing lacks the backup that was just taken", async () => {
  const cluster = new ScriptedCluster('leader');
  const clock = new VirtualClock();
  const store = new MemoryStore();
  for (const _ of [1, 2]) {
    await takeBackup(cluster.client({ clock }), store);
    await clock.advance(hourMs);
  }
  const listed = await store.list();
  store.list = async () => listed;
  const runner = run(cluster, clock, { store, everyMs: hourMs, keep: { last: 1 } });
  await settled(clock, () => saves(runner) > 0);
  await runner.schedule.close();
  expect(snapshots(store)).toHaveLength(3);
  expect(runner.events[2]).toMatchObject({ type: 'removed', names: [] });
});

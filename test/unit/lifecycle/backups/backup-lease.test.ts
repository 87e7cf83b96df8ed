import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { InvalidInputError } from '../../../../src/core/errors.ts';
import type { Transport, TransportRequest } from '../../../../src/http/transport.ts';
import type { BackupEvent } from '../../../../src/lifecycle/backups/backup-plan.ts';
import { backupSchedule } from '../../../../src/lifecycle/backups/backup-schedule.ts';
import { takeBackup } from '../../../../src/lifecycle/backups/take-backup.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { MemoryStore } from '../memory-store.ts';
import { archive, broken, pieces, ScriptedCluster } from '../scripted-cluster.ts';

const leasePath = 'kv/data/lease';
const ofAnother = { owner: 'another', fence: 7, state: 'held', ttlMs: 60_000, expiresAt: '' };

/** One runner of a schedule with a lease. `onLeaseRequest` sees each request for the lease, and may throw. */
class Runner {
  readonly clock = new VirtualClock();
  readonly cluster = new ScriptedCluster('leader');
  readonly store = new MemoryStore();
  readonly events: BackupEvent[] = [];
  onLeaseRequest: (request: TransportRequest) => void = () => {};

  /** Starts the schedule, and runs it until it waits for a timer. */
  async start(ttlMs = 60_000): Promise<ReturnType<typeof backupSchedule>> {
    const { clock, cluster, store, events } = this;
    const transport: Transport = async request => {
      if (request.path.includes(leasePath)) this.onLeaseRequest(request);
      return await cluster.transport(request);
    };
    const plan = { store, everyMs: 3_600_000, lease: { mount: 'kv', path: 'lease', ttlMs } };
    const schedule = backupSchedule(cluster.client({ clock, transport }), plan, {
      onEvent: event => events.push(event),
    });
    onTestFinished(() => schedule.close());
    await clock.settle();
    return schedule;
  }

  /** Delays each download, and then calls `meanwhile`. */
  delayDownloads(ms: number, meanwhile: () => void = () => {}): void {
    const { clock } = this;
    this.cluster.node(0).snapshot = async function* slow() {
      await new Promise<void>(resolve => clock.schedule(ms, resolve));
      meanwhile();
      yield* pieces(archive);
    };
  }

  failLeaseRequests(error: Error, isFailing: (request: TransportRequest) => boolean = () => true): void {
    this.onLeaseRequest = request => {
      if (isFailing(request)) throw error;
    };
  }

  get lease(): object {
    return Object(this.cluster.secrets.get(leasePath)?.data);
  }

  overwriteLease(data: unknown): void {
    const { secrets } = this.cluster;
    secrets.set(leasePath, { data, version: (secrets.get(leasePath)?.version ?? 0) + 1 });
  }
}

describe('acquiring the backup lease, a lock in KV that lets one of several runners back up,', () => {
  it.each([
    ['another runner has released it', { ...ofAnother, state: 'free' }, 8],
    ['its secret was deleted', null, 1],
    ['its secret has no valid fencing token', { ...ofAnother, fence: '7' }, 1],
    ['its secret has no TTL', { ...ofAnother, ttlMs: undefined }, 1],
  ])('succeeds immediately if %s', async (_, data, fence) => {
    const runner = new Runner();
    runner.overwriteLease(data);
    expect((await runner.start()).newest?.fence).toBe(fence);
  });

  it('succeeds immediately if the same runner failed to release it after its previous backup', async () => {
    const runner = new Runner();
    runner.failLeaseRequests(broken(), ({ body }) => String(body).includes('"free"'));
    const schedule = await runner.start();
    expect(runner.lease).toMatchObject({ state: 'held' });
    expect((await schedule.runNow()).fence).toBe(2);
  });

  it.each(['GET', 'POST'])(
    "fails, and takes no backup, if the lease's %s request hits a network error",
    async method => {
      const runner = new Runner();
      runner.failLeaseRequests(broken(), request => request.method === method);
      await runner.start();
      expect(runner.events).toMatchObject([{ type: 'failed', code: 'NETWORK' }]);
    },
  );

  it.each([
    [120_000, 30_000],
    [2000, 1000],
  ])('with a TTL of %i ms is retried after %i ms while another runner holds it', async (ttlMs, retryInMs) => {
    const runner = new Runner();
    runner.overwriteLease(ofAnother);
    await runner.start(ttlMs);
    expect(runner.events).toMatchObject([{ type: 'left-to-another', retryInMs }]);
  });
});

describe('a backupSchedule runner that holds the backup lease (a lock in KV)', () => {
  it('releases the lease without backing up if another runner has just taken a backup', async () => {
    const runner = new Runner();
    await takeBackup(runner.cluster.client({ clock: runner.clock }), runner.store);
    vi.spyOn(runner.store, 'list').mockResolvedValueOnce([]);
    await runner.start();
    expect(runner.events).toMatchObject([{ type: 'planned' }]);
    expect(runner.lease).toMatchObject({ state: 'free' });
  });

  it.each([
    [120_000, 30_000],
    [2000, 1000],
  ])('with a TTL of %i ms gives each lease write a timeout of %i ms', async (ttlMs, timeoutMs) => {
    const runner = new Runner();
    const timeouts = new Set<number | undefined>();
    runner.onLeaseRequest = request => void (request.method === 'POST' && timeouts.add(request.timeoutMs));
    await runner.start(ttlMs);
    expect([...timeouts]).toEqual([timeoutMs]);
  });

  it('finishes its backup even if lease renewals fail for half the TTL', async () => {
    const runner = new Runner();
    await runner.clock.advance(600_000);
    runner.delayDownloads(40_000, () => {
      runner.onLeaseRequest = () => {};
    });
    await runner.start();
    runner.failLeaseRequests(broken());
    await runner.clock.advance(40_000);
    expect(runner.events.map(({ type }) => type)).toEqual(['started', 'saved', 'planned']);
  });

  it.each([
    ['once it could not renew the lease for a TTL', broken(), 60_000, 'CHECK_AND_SET_FAILED', true],
    [
      'if a renewal throws INVALID_INPUT',
      new InvalidInputError('token', 'is invalid'),
      15_000,
      'INVALID_INPUT',
      false,
    ],
  ])('aborts its snapshot download %s', async (_, error, afterMs, code, retryable) => {
    const runner = new Runner();
    const schedule = await runner.start();
    runner.delayDownloads(61_000);
    const failing = failure(schedule.runNow());
    await runner.clock.settle();
    runner.failLeaseRequests(error);
    await runner.clock.advance(afterMs);
    const { open } = runner.store;
    await runner.clock.advance(61_000);
    expect(open).toBe(0);
    expect(await failing).toMatchObject({
      code,
      retryable,
      message: expect.stringContaining(Object(error).where ?? 'ECONNRESET'),
    });
  });

  it.each<[string, (own: object) => unknown]>([
    ['another owner and the same fencing token', own => ({ ...own, owner: 'another' })],
    ['the same owner and a higher fencing token', own => ({ ...own, fence: 2 })],
    ['no data', () => null],
  ])('stores nothing if the lease is overwritten with %s', async (_, change) => {
    const runner = new Runner();
    runner.delayDownloads(1000, () => runner.overwriteLease(change(runner.lease)));
    await runner.start();
    await runner.clock.advance(1000);
    expect(runner.events.at(-1)).toMatchObject({ type: 'failed', code: 'CHECK_AND_SET_FAILED' });
    expect(runner.store.files.size).toBe(0);
  });

  it.each([
    ['free', 'its own renewal', {}],
    ['held', "another owner's write", { owner: 'another' }],
    ['held', 'a write with a higher fencing token', { fence: 2 }],
  ])('leaves the lease %s if %s arrives just before the release', async (state, _, change) => {
    const runner = new Runner();
    const timeouts = new Set<number | undefined>();
    runner.onLeaseRequest = () => {
      if (!runner.events.some(({ type }) => type === 'saved')) return;
      runner.onLeaseRequest = ({ timeoutMs }) => timeouts.add(timeoutMs);
      runner.overwriteLease({ ...runner.lease, ...change });
    };
    await runner.start();
    expect(runner.events.map(({ type }) => type)).toEqual(['started', 'saved', 'planned']);
    expect(runner.lease).toMatchObject({ state, ...change });
    expect([...timeouts]).toEqual([15_000]);
  });

  it('releases the lease if the backup store cannot be listed', async () => {
    const runner = new Runner();
    vi.spyOn(runner.store, 'list')
      .mockResolvedValueOnce([])
      .mockRejectedValueOnce(new Error('the store is down'));
    await runner.start();
    expect(runner.events).toMatchObject([{ type: 'failed', message: 'the store is down' }]);
    expect(runner.lease).toMatchObject({ state: 'free' });
  });
});

// @module-tag heavy

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { type AuthMethod, openSession, VaultError } from '../../../../src/index.ts';
import {
  type WatchClusterOptions,
  type WatchEvent,
  type WatchStatus,
  watchCluster,
} from '../../../../src/lifecycle/watch/index.ts';

type Script = Record<string, object | number | string | Promise<object>>;
const never = new Promise<never>(() => {});
const autopilot = (healthy: boolean, last_index = 5000): object => ({
  failure_tolerance: healthy ? 1 : 0,
  voters: ['a', 'c'],
  servers: { a: { healthy: true, last_index: 5000 }, c: { healthy, last_index } },
});
const healthyScript: Script = {
  a: { standby: false },
  b: {},
  c: {},
  state: autopilot(true),
  'ha-status': { nodes: [] },
};

/**
 * Watches three nodes with scripted responses: the health of `a`, `b` and `c`, and autopilot's `state`. A
 * number is an HTTP status, and a string the code of a connection error.
 */
function watch(first: Script = {}, options: Partial<WatchClusterOptions> = {}, login?: AuthMethod['login']) {
  let script = { ...healthyScript, ...first };
  const vault = new VaultClient({
    address: 'https://a',
    nodes: ['https://b', 'https://c'],
    async fetch(url) {
      const { hostname, pathname } = new URL(String(url));
      const name = pathname.split('/').at(-1) ?? '';
      const data = await script[name === 'health' ? hostname : name];
      if (typeof data === 'string') throw Object.assign(new Error(data), { code: data });
      if (typeof data === 'number') return Response.json({ errors: ['no'] }, { status: data });
      if (name !== 'health') return Response.json({ data });
      const server_time_utc = Math.floor(Date.now() / 1000);
      const health = {
        initialized: true,
        sealed: false,
        standby: true,
        version: '2.7.2',
        cluster_id: 'one',
        server_time_utc,
        ...data,
      };
      return Response.json(health, { status: health.sealed ? 503 : health.standby ? 429 : 200 });
    },
  });
  const stop = new AbortController();
  const events: WatchEvent[] = [];
  const statuses: WatchStatus[] = [];
  const onStatus = (status: WatchStatus): void => void statuses.push(status);
  const all = {
    intervalMs: 1,
    nodeTimeoutMs: 3_600_000,
    signal: stop.signal,
    onStatus,
    ...options,
  } as const;
  const running = (async () => {
    await using session = login && (await openSession(vault, { name: 'test', login }, { openWithinMs: 0 }));
    for await (const event of watchCluster(session ?? vault, all)) events.push(event);
  })();
  onTestFinished(async () => {
    stop.abort();
    await running;
  });
  return {
    events,
    statuses,
    /** Changes the script, waits for several polls, and returns their events. */
    async play(changes: Script): Promise<readonly string[]> {
      script = { ...healthyScript, ...changes };
      const [from, polls] = [events.length, statuses.length];
      await vi.waitUntil(() => statuses.length > polls + 12, { timeout: 60_000, interval: 5 });
      return events.slice(from).map(({ phase, key }) => `${phase} ${key}`);
    },
  };
}

describe('watchCluster', () => {
  it.each([
    [['no-leader'], { a: {} }],
    [['several-leaders'], { b: { standby: false } }],
    [['two-clusters'], { b: { cluster_id: 'two' } }],
    [['node-down https://b sealed'], { b: { sealed: true } }],
    [['version-skew'], { b: { version: '2.6.2' } }],
    [['clock-skew https://b'], { b: { server_time_utc: 1 } }],
    [['voter-lost c', 'quorum-at-risk'], { state: autopilot(false) }],
    [['lag c'], { state: autopilot(true, 1) }],
    [['members-unknown'], { state: 403 }],
    [['leader-failing https://a'], { state: 500 }],
  ])('emits one begin and one end event for %s', async (keys, fault) => {
    const { play } = watch();
    expect(await play({})).toEqual(['notice leader-changed']);
    expect(await play(fault)).toEqual(keys.map(key => `begin ${key}`));
    expect(await play({})).toEqual(keys.map(key => `end ${key}`));
  });

  it('emits begin and end events with a fixed set of fields, including the cluster ID while every node is sealed', async () => {
    const { play, events } = watch();
    const sealed = { sealed: true, cluster_id: undefined };
    await play({});
    await play({ a: sealed, b: sealed, c: sealed });
    await play({});
    const [begin, end] = events.filter(({ key }) => key === 'no-leader sealed');
    const common = {
      format: 1,
      at: expect.stringMatching(/^\d{4}-.+T.+Z$/),
      clusterId: 'one',
      severity: 'critical',
      type: 'no-leader',
      key: 'no-leader sealed',
      sealed: ['https://a', 'https://b', 'https://c'],
      message: expect.stringContaining('all nodes are sealed'),
    };
    expect(begin).toStrictEqual({ ...common, phase: 'begin' });
    expect(end).toStrictEqual({ ...common, phase: 'end', since: begin?.at, durationMs: expect.any(Number) });
  });

  it('reports on the other nodes while one node and the backup store never respond', async () => {
    const { play } = watch({ b: never }, { snapshotAgeMs: () => never });
    expect(await play({ b: never })).toEqual(['notice leader-changed']);
    expect(await play({ c: { sealed: true } })).toEqual(['begin node-down https://c sealed']);
  });

  it.each([
    ['node-down', { b: 'CERT_HAS_EXPIRED' }, 'has expired'],
    ['no-leader', { a: 'CERT_HAS_EXPIRED' }, 'has expired'],
    ['members-unknown', { state: 403 }, 'autopilot/state: 403'],
    ['leader-failing', { state: 500 }, 'autopilot/state: 500'],
    ['snapshot-unknown', {}, 'the bucket is down'],
  ])('names the cause of %s', async (type, fault, cause) => {
    const { play, events } = watch(fault, {
      snapshotAgeMs: () => Promise.reject(new Error('the bucket is down')),
    });
    await play(fault);
    expect(events.find(event => event.type === type)?.message).toContain(cause);
  });

  it('reports a node again if it comes back with a bad certificate, but not at each stage of a restart', async () => {
    const { play, statuses } = watch();
    const key = 'node-down https://b unreachable';
    await play({});
    expect(await play({ b: 'ECONNRESET' })).toEqual([`begin ${key}`]);
    expect(await play({ b: 'ECONNREFUSED' })).toEqual([]);
    expect(await play({ b: 'CERT_HAS_EXPIRED' })).toEqual([`begin ${key} CERT_HAS_EXPIRED`]);
    expect(statuses.at(-1)?.problems).toMatchObject([{ message: expect.stringContaining('has expired') }]);
    expect(await play({})).toEqual([`end ${key}`, `end ${key} CERT_HAS_EXPIRED`]);
  });

  it.each([
    ['members-unknown', 'NETWORK'],
    ['audit-stalled', 'TIMEOUT'],
  ] as const)('reports %s if the logins of its session fail with %s', async (type, code) => {
    const { events } = watch({}, { nodeTimeoutMs: 50 }, () =>
      Promise.reject(new VaultError(code, 'no login', { retryable: true })),
    );
    const found = () => events.find(event => /^(audit|members)-/.test(event.type));
    expect(await vi.waitUntil(found, 60_000)).toMatchObject({ type });
  });

  it('does not mistake a slow new leader for no leader', async () => {
    const { play, events, statuses } = watch();
    let respond = (_: object): void => {};
    const late = new Promise<object>(resolve => {
      respond = resolve;
    });
    await play({});
    expect(await play({ a: {}, b: late })).toEqual([]);
    respond({ standby: false });
    expect(await play({ a: {}, b: late })).toEqual(['notice leader-changed']);
    expect(events.at(-1)).toMatchObject({ from: 'https://a', to: 'https://b' });
    expect(statuses.at(-1)?.leaderChanges).toBe(1);
  });

  it('emits no end event for a problem that it can no longer observe', async () => {
    const { play, statuses } = watch();
    await play({ b: { version: '2.6.2' }, state: autopilot(false) });
    expect(await play({ b: 502, state: 403 })).toEqual([
      'begin node-down https://b unclear',
      'begin members-unknown',
    ]);
    expect(statuses.at(-1)?.autopilot).toBeUndefined();
  });

  it('reports a backup that is too old, and a backup store whose snapshot age cannot be read', async () => {
    const snapshotAgeMs = vi.fn<() => Promise<number>>().mockResolvedValue(2000);
    const { play } = watch({}, { snapshotAgeMs, limits: { snapshotAgeMs: 1000 } });
    expect(await play({})).toContain('begin snapshot-too-old');
    snapshotAgeMs.mockRejectedValue(new Error('unreachable'));
    expect(await play({})).toEqual(['begin snapshot-unknown']);
    snapshotAgeMs.mockResolvedValue(0);
    expect(await play({})).toEqual(['end snapshot-too-old', 'end snapshot-unknown']);
  });

  it.each([
    ['format', { format: 2 }],
    ['intervalMs', { intervalMs: 0 }],
    ['limits.lagEntries', { limits: { lagEntries: '5' } }],
    ['snapshotAgeMs', { limits: { snapshotAgeMs: 1000 } }],
  ])('rejects an invalid %s before it sends anything', async (where, options) => {
    const fetch = vi.fn();
    const events = watchCluster(
      new VaultClient({ address: 'https://a', fetch }),
      options as WatchClusterOptions,
    );
    await expect(events.next()).rejects.toMatchObject({ code: 'INVALID_INPUT', where });
    expect(fetch).not.toHaveBeenCalled();
  });
});

it('watchCluster passes the events it yields to onEvent, and close() ends a for await loop between polls', async () => {
  const fetch = async () =>
    Response.json({ initialized: true, sealed: true, standby: true }, { status: 503 });
  const reported: WatchEvent[] = [];
  const yielded: WatchEvent[] = [];
  const watching = watchCluster(new VaultClient({ address: 'https://a', fetch }), {
    intervalMs: 3_600_000,
    onEvent: event => reported.push(event),
  });
  const loop = (async () => {
    for await (const event of watching) yielded.push(event);
  })();
  await vi.waitUntil(() => yielded.length > 0, { timeout: 20_000 });
  await watching.close();
  await loop;
  expect(reported).toEqual(yielded);
});

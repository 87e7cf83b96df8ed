// @module-tag heavy

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Clock } from '../../../../src/core/clock.ts';
import { type Transport, type TransportResponse, TransportTimeout } from '../../../../src/http/transport.ts';
import { watchCluster } from '../../../../src/lifecycle/watch/watch-cluster.ts';
import type { WatchEvent, WatchStatus } from '../../../../src/lifecycle/watch/watch-event.ts';
import { forgetClosedHandles } from '../../../support/open-handles.ts';

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** A clock that advances immediately by the delay of each scheduled timer. */
const instantClock = (): Clock => {
  let nowMs = Date.parse('2026-11-25T00:00:00Z');
  return {
    monotonicMs: () => nowMs,
    nowMs: () => nowMs,
    schedule(delayMs, callback) {
      const timer = setImmediate(() => {
        nowMs += delayMs;
        callback();
      });
      return () => clearImmediate(timer);
    },
  };
};

function respond(status: number, body: unknown): TransportResponse {
  return {
    status,
    header: name => (name === 'content-type' ? 'application/json' : undefined),
    text: async () => JSON.stringify(body),
    stream: () => new ReadableStream(),
  };
}

function cluster(
  count: number,
  clock: Clock,
  seen: { requests: number },
): { transport: Transport; addresses: string[] } {
  const addresses = Array.from({ length: count }, (_, index) => `https://node${index}:8200`);
  const transport: Transport = async ({ origin, path }) => {
    seen.requests += 1;
    if (path.startsWith('/v1/sys/storage/raft/autopilot/state')) {
      return respond(200, {
        data: { healthy: true, failure_tolerance: 1, leader: 'node0', voters: [], servers: {} },
      });
    }
    if (path.startsWith('/v1/sys/ha-status')) return respond(200, { data: { nodes: [] } });
    const active = origin === addresses[0];
    const body = {
      initialized: true,
      sealed: false,
      standby: !active,
      server_time_utc: Math.floor(clock.nowMs() / 1000),
      version: '2.7.2',
      cluster_id: 'one',
    };
    return respond(active ? 200 : 429, body);
  };
  return { transport, addresses };
}

const summaryOf = ({ phase, key }: WatchEvent): string => `${phase} ${key}`;

describe('watchCluster', () => {
  it('on 1000 nodes, uses constant memory, one request per node and poll, and two membership requests every other poll', {
    timeout: 240_000,
  }, async () => {
    const clock = instantClock();
    const seen = { requests: 0 };
    const { transport, addresses } = cluster(1000, clock, seen);
    const vault = new VaultClient({
      address: addresses[0] ?? '',
      nodes: addresses,
      transport,
      clock,
      token: 'any',
    });
    const stop = new AbortController();
    const heaps: number[] = [];
    // A poll can report several times, but the clock advances only between polls.
    const polls = new Map<string, { readonly nodes: number; readonly requests: number }>();
    const onStatus = ({ at, nodes }: WatchStatus): void => {
      const isFirstReport = !polls.has(at);
      polls.set(at, { nodes: nodes.length, requests: seen.requests });
      if (isFirstReport && polls.size % 10 === 0) {
        forgetClosedHandles();
        collectGarbage();
        heaps.push(getHeapStatistics().used_heap_size);
      }
      if (polls.size === 40) stop.abort();
    };
    const events: WatchEvent[] = [];
    const options = { signal: stop.signal, onStatus, nodeTimeoutMs: 60_000 };
    for await (const event of watchCluster(vault, options)) events.push(event);
    expect([...polls.values()]).toEqual(
      Array.from({ length: 40 }, (_, poll) => ({
        nodes: 1000,
        requests: 1000 * (poll + 1) + 2 * Math.ceil(poll / 2),
      })),
    );
    expect(events).toMatchObject([{ type: 'leader-changed', from: null, to: addresses[0] }]);
    expect((heaps.at(-1) as number) - (heaps[0] as number)).toBeLessThan(4 << 20);
  });

  it.each([
    ['lost power', false, ['leader-changed', 'node-down', 'no-leader']],
    ['hangs only on audited requests', true, ['leader-changed', 'audit-stalled']],
  ])('distinguishes no-leader from audit-stalled when the leader %s', async (_, servesHealth, expected) => {
    const clock = instantClock();
    const { transport, addresses } = cluster(3, clock, { requests: 0 });
    const [address = '', ...nodes] = addresses;
    let polls = 0;
    const silent: Transport = async request => {
      const health = request.path.startsWith('/v1/sys/health');
      if (request.origin === address && polls > 0 && !(health && servesHealth))
        throw new TransportTimeout(3000);
      return await transport(request);
    };
    const vault = new VaultClient({ address, nodes, transport: silent, clock, token: 'any' });
    const stop = new AbortController();
    const onStatus = (): void => {
      if (++polls === 8) stop.abort();
    };
    const types: string[] = [];
    for await (const event of watchCluster(vault, { signal: stop.signal, onStatus })) types.push(event.type);
    expect(types).toEqual(expected);
  });

  it.each([
    ['hangs', false],
    ['never finishes its response body', true],
  ])('is not blocked by a node that %s', async (_, drips) => {
    const clock = instantClock();
    const { transport, addresses } = cluster(3, clock, { requests: 0 });
    const [address = '', slow = '', third = ''] = addresses;
    let polls = 0;
    const slowly: Transport = async request => {
      if (request.origin === third && polls > 3)
        throw Object.assign(new Error('unreachable'), { code: 'ECONNREFUSED' });
      if (request.origin !== slow || polls === 0) return await transport(request);
      const never = new Promise<never>(() => {});
      return drips ? { ...respond(200, {}), text: () => never } : await never;
    };
    const vault = new VaultClient({ address, nodes: [slow, third], transport: slowly, clock });
    const stop = new AbortController();
    const begunMs = performance.now();
    const events: WatchEvent[] = [];
    const options = { signal: stop.signal, nodeTimeoutMs: 1500, onStatus: () => void polls++ };
    for await (const event of watchCluster(vault, options)) {
      events.push(event);
      if (event.type === 'node-down' && event.node === slow) stop.abort();
    }
    expect(events.map(summaryOf)).toEqual([
      'notice leader-changed',
      `begin node-down ${third} unreachable`,
      `begin node-down ${slow} unreachable`,
    ]);
    expect(performance.now() - begunMs).toBeLessThan(10_000);
  });

  it('continues when onStatus throws', async () => {
    const { transport, addresses } = cluster(1, instantClock(), { requests: 0 });
    const vault = new VaultClient({ address: addresses[0] ?? '', transport, clock: instantClock() });
    const stop = new AbortController();
    let polls = 0;
    const onStatus = (): void => {
      if (++polls === 3) stop.abort();
      throw new Error('observer');
    };
    for await (const _ of watchCluster(vault, { onStatus, signal: stop.signal }));
    expect(polls).toBe(3);
  });

  it('uses the default clock skew limit if limits.clockSkewSeconds is explicitly undefined', async () => {
    const clock = instantClock();
    const ahead = { ...clock, nowMs: () => clock.nowMs() + 60_000 };
    const { transport, addresses } = cluster(1, ahead, { requests: 0 });
    const vault = new VaultClient({ address: addresses[0] ?? '', transport, clock });
    const limits = { clockSkewSeconds: undefined };
    const stop = new AbortController();
    const types: string[] = [];
    for await (const event of watchCluster(vault, {
      limits,
      onStatus: () => stop.abort(),
      signal: stop.signal,
    }))
      types.push(event.type);
    expect(types).toContain('clock-skew');
  });

  it('stops when it is aborted, even during a poll', async () => {
    const clock = instantClock();
    const stop = new AbortController();
    const never: Transport = ({ signal }) =>
      new Promise((_, reject) => signal?.addEventListener('abort', () => reject(new Error('aborted'))));
    const vault = new VaultClient({ address: 'https://node1:8200', transport: never, clock });
    setTimeout(() => stop.abort(), 20);
    for await (const event of watchCluster(vault, { signal: stop.signal }))
      throw new Error(`expected no event, but got ${event.type}`);
    expect(stop.signal.aborted).toBe(true);
  });
});

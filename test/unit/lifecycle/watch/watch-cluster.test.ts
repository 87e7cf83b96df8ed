// @module-tag heavy

import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Clock } from '../../../../src/core/clock.ts';
import { type Transport, type TransportResponse, TransportTimeout } from '../../../../src/http/transport.ts';
import type { ClusterEvent, ClusterView } from '../../../../src/lifecycle/watch/cluster-view.ts';
import { watchCluster } from '../../../../src/lifecycle/watch/watch-cluster.ts';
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

describe('watchCluster', () => {
  it('on 1000 nodes, uses constant memory, one request per node and poll, and one membership request every other poll', {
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
    const requests: number[] = [];
    let polls = 0;
    const sizes = new Set<number>();
    const onView = (view: ClusterView): void => {
      sizes.add(view.nodes.length);
      requests.push(seen.requests);
      polls += 1;
      if (polls % 10 === 0) {
        forgetClosedHandles();
        collectGarbage();
        heaps.push(getHeapStatistics().used_heap_size);
      }
      if (polls === 40) stop.abort();
    };
    const events: ClusterEvent[] = [];
    const options = { signal: stop.signal, onView, nodeTimeoutMs: 60_000 };
    for await (const event of watchCluster(vault, options)) events.push(event);
    expect([...sizes]).toEqual([1000]);
    const each = requests.map((total, index) => total - (requests[index - 1] ?? 0));
    expect(each).toEqual(Array.from({ length: 40 }, (_, poll) => 1000 + (poll % 2)));
    expect(events).toEqual([{ type: 'leader-changed', from: undefined, to: addresses[0] }]);
    expect((heaps.at(-1) as number) - (heaps[0] as number)).toBeLessThan(4 << 20);
  });

  it.each([
    ['lost power', false, ['leader-changed', 'node-state', 'no-leader']],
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
    const onView = (): void => {
      if (++polls === 8) stop.abort();
    };
    const types: string[] = [];
    for await (const event of watchCluster(vault, { signal: stop.signal, onView })) types.push(event.type);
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
    const events: ClusterEvent[] = [];
    const options = { signal: stop.signal, nodeTimeoutMs: 1500, onView: () => void polls++ };
    for await (const event of watchCluster(vault, options)) {
      events.push(event);
      if (event.type === 'node-state' && event.node === third) stop.abort();
    }
    expect(events).toEqual([
      { type: 'leader-changed', from: undefined, to: address },
      { type: 'node-state', node: slow, from: 'standby', to: 'unreachable' },
      { type: 'node-state', node: third, from: 'standby', to: 'unreachable' },
    ]);
    expect(performance.now() - begunMs).toBeLessThan(10_000);
  });

  it('continues when onView throws', async () => {
    const { transport, addresses } = cluster(1, instantClock(), { requests: 0 });
    const vault = new VaultClient({ address: addresses[0] ?? '', transport, clock: instantClock() });
    const stop = new AbortController();
    let polls = 0;
    const onView = (): void => {
      if (++polls === 3) stop.abort();
      throw new Error('observer');
    };
    for await (const _ of watchCluster(vault, { onView, signal: stop.signal }));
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
      onView: () => stop.abort(),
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

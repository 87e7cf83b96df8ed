/** `keepUnsealed` over real sockets. The fake listens again at once after a restart, so no poll finds it down. */
import { setTimeout as delay } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { type Clock, systemClock } from '../../../src/core/clock.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { maxAgeMs } from '../../../src/node/transport/connection-expiry.ts';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { keepUnsealed } from '../../../src/seal/keep-unsealed.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { startTcpProxy } from '../../support/tcp-proxy.ts';
import { patiently } from '../node/loopback.ts';

const intervalMs = 600_000;

/** Watches a node through a TCP proxy. Its interval never ends by itself: `pollAfter` ends it. */
async function watchedNode({ tls = false, idleMs = 0, viaProxy = true, latencyMs = 0 } = {}) {
  const { fake, shares } = unsealedCluster({ nodes: 1, seed: 1 });
  const { url, caPem } = await fake.listen({ tls });
  const proxy = await startTcpProxy(url, idleMs);
  let endInterval: (() => void) | undefined;
  let intervals = 0;
  const clock: Clock = {
    ...systemClock,
    schedule(delayMs, callback) {
      if (delayMs !== intervalMs) return systemClock.schedule(delayMs, callback);
      intervals++;
      endInterval = callback;
      return () => {};
    },
  };
  let offsetMs = 0;
  const send = nodeTransport({ tls: tls ? { ca: caPem } : undefined });
  const transport: Transport = request => {
    const response = send(request);
    offsetMs += latencyMs;
    return response;
  };
  const vault = new VaultClient({ address: viaProxy ? proxy.address : url, transport, clock });
  const events: string[] = [];
  const keeper = keepUnsealed(vault, {
    shares,
    hold: () => false,
    intervalMs,
    onEvent: event => events.push(event.type === 'held' ? `held: ${event.detail}` : event.type),
  });
  onTestFinished(async () => {
    vi.restoreAllMocks();
    await keeper.close();
    await proxy[Symbol.asyncDispose]();
    await fake[Symbol.asyncDispose]();
  });
  const untilPolled = async (cause: () => void): Promise<void> => {
    const before = intervals;
    cause();
    await vi.waitFor(() => expect(intervals).toBeGreaterThan(before), { ...patiently, interval: 1 });
  };
  const skip = (ms: number): void => {
    offsetMs += ms;
  };
  /** Polls after the transport's clock has jumped, so that the connection survives that idle time. */
  const pollAfter = (ms: number): Promise<void> => {
    skip(ms);
    return untilPolled(() => endInterval?.());
  };
  const now = performance.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + offsetMs);
  await untilPolled(() => {});
  const nextEvent = (): Promise<string> => vi.waitUntil(() => events.shift() ?? '', patiently);
  return { fake, proxy, vault, skip, pollAfter, untilPolled, nextEvent, polls: () => intervals };
}

const replaced = /^held: the cause is unknown: the connection to the node was replaced/;

describe.each([false, true])('keepUnsealed with tls: %s', tls => {
  it.each([false, true])(
    'unseals a restarted node before the poll interval ends (behind a proxy: %s)',
    async viaProxy => {
      const { fake, pollAfter, nextEvent } = await watchedNode({ tls, viaProxy });
      await pollAfter(20_000);
      fake.restart('node1');
      expect(await nextEvent()).toBe('opened');
    },
  );

  it('leaves a manually sealed node sealed, even if another request made the client replace its pooled connections', async () => {
    const { fake, vault, pollAfter, nextEvent } = await watchedNode({ tls });
    await pollAfter(20_000);
    fake.seal('node1');
    await expect(vault.request('GET /sys/leader', { repeat: 'never' })).rejects.toThrow('sealed');
    await pollAfter(0);
    expect(await nextEvent()).toMatch(/^held: the connection to the node stayed open/);
  });

  it('leaves a manually sealed node sealed if the polling connection was replaced at its maximum age', async () => {
    const { fake, pollAfter, nextEvent } = await watchedNode({ tls });
    await pollAfter(maxAgeMs - 15_000);
    fake.seal('node1');
    await pollAfter(15_000);
    expect(await nextEvent()).toMatch(replaced);
  });

  it('leaves a manually sealed node sealed if an idle timeout closed the polling connection', async () => {
    const { fake, proxy, pollAfter, skip, nextEvent } = await watchedNode({ tls });
    await pollAfter(0);
    fake.seal('node1');
    // The connection has never been idle for this long, so an idle timeout may be what closes it.
    skip(30_000);
    proxy.disconnect();
    expect(await nextEvent()).toMatch(replaced);
  });
});

it('keepUnsealed does not mistake a node restart for an idle timeout after a poll that took 15 s', async () => {
  const { fake, pollAfter, nextEvent } = await watchedNode({ latencyMs: 15_000 });
  await pollAfter(10_000);
  fake.restart('node1');
  expect(await nextEvent()).toBe('opened');
});

it.each([
  [15_000, /^opened/],
  [25_000, /^held: the cause is unknown/],
])(
  'keepUnsealed unseals after a dropped connection only if an idle timeout, known to exceed 20 s, cannot explain the drop (idle: %i ms, event: %s)',
  async (idleMs, expected) => {
    const { fake, pollAfter, skip, nextEvent } = await watchedNode();
    await pollAfter(20_000);
    fake.pause('node1');
    const before = fake.requests.all().length;
    const polled = pollAfter(idleMs);
    await vi.waitUntil(() => fake.requests.all().length > before, patiently);
    skip(8000);
    fake.restart('node1');
    await polled;
    expect(await nextEvent()).toMatch(expected);
  },
);

it('keepUnsealed leaves a node sealed after a dropped connection if a resumed TLS session shows that it did not restart', async () => {
  const { fake, proxy, pollAfter, nextEvent } = await watchedNode({ tls: true });
  await pollAfter(20_000);
  fake.seal('node1');
  proxy.disconnect();
  expect(await nextEvent()).toMatch(replaced);
});

it.each([
  [0, replaced],
  [3_600_000, /^opened/],
])(
  'keepUnsealed treats a dropped connection as a node restart, unless a proxy recently dropped one while the node kept running (previous drop: %i ms ago, event: %s)',
  async (ms, expected) => {
    const { fake, proxy, pollAfter, untilPolled, nextEvent } = await watchedNode();
    await pollAfter(20_000);
    await untilPolled(proxy.disconnect);
    await pollAfter(ms);
    fake.seal('node1');
    proxy.disconnect();
    expect(await nextEvent()).toMatch(expected);
  },
);

it('keepUnsealed polls at most ten times a second if the peer closes every connection', async () => {
  const { polls } = await watchedNode({ idleMs: 20 });
  const [before, startMs] = [polls(), performance.now()];
  await delay(600);
  expect(polls() - before).toBeLessThanOrEqual((performance.now() - startMs) / 100 + 2);
});

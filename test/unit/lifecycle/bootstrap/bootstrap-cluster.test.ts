import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import { systemClock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import {
  type BootstrapEvent,
  bootstrapCluster,
} from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import type { FakeCluster } from '../../../../src/testing/index.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';
import { createFakeVault, realTime } from '../../../support/fakes.ts';

beforeEach(() => {
  vi.useFakeTimers({ now: Date.UTC(2026, 0, 1) });
});

afterEach(() => {
  vi.useRealTimers();
});

/** A node that accepts every request whose path contains `part`, and hangs until the request is aborted. */
function hangingAt(part: string): { readonly node: ClusterNode; readonly pending: () => number } {
  const fake = createFakeVault({ state: 'uninitialized', storage: 'raft', now: realTime });
  let pending = 0;
  const transport: Transport = request => {
    if (!request.path.includes(part)) return fake.transport(request);
    pending++;
    return new Promise((_, reject) => {
      request.signal?.addEventListener('abort', () => {
        pending--;
        reject(request.signal?.reason);
      });
    });
  };
  return {
    node: { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) },
    pending: () => pending,
  };
}

const plan = {
  init: { secret_shares: 3, secret_threshold: 2 },
  onKeys: () => {},
  autopilot: { min_quorum: 1 },
  revokeRootToken: false,
} as const;

describe.each([
  ['sys/seal-status', 'first contacts its nodes'],
  ['autopilot/configuration', 'sets up autopilot'],
])('a bootstrap that gets no response from %s while it %s', path => {
  it('leaves no request pending when it is aborted', async () => {
    const { node, pending } = hangingAt(path);
    const stop = new AbortController();
    const failing = bootstrapCluster([node], plan, { signal: stop.signal }).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(2000);
    expect(pending()).toBe(1);
    stop.abort();
    expect(pending()).toBe(0);
    expect(await failing).toMatchObject({ code: 'ABORTED' });
    expect(vi.getTimerCount()).toBe(0);
  });

  it('leaves no request pending when it times out', async () => {
    const { node, pending } = hangingAt(path);
    const failing = bootstrapCluster([node], plan, { timeoutMs: 20_000 }).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(2000);
    expect(pending()).toBe(1);
    await vi.advanceTimersByTimeAsync(30_000);
    expect(await failing).toMatchObject({ code: 'NOT_CONVERGED' });
    expect(pending()).toBe(0);
    expect(vi.getTimerCount()).toBe(0);
  });
});

it('bootstrapCluster retries a node whose first request hangs', async () => {
  const fake = createFakeVault({ state: 'uninitialized', storage: 'raft', now: realTime });
  let isHanging = true;
  const transport: Transport = request => (isHanging ? new Promise(() => {}) : fake.transport(request));
  const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) };
  const running = bootstrapCluster([node], plan);
  await vi.advanceTimersByTimeAsync(2000);
  isHanging = false;
  await vi.advanceTimersByTimeAsync(4000);
  expect((await running).initialized).toBe(true);
});

describe('bootstrapCluster on a running cluster', () => {
  const finished = (): { fake: FakeCluster; nodes: ClusterNode[]; posts: Set<string>; token: string } => {
    const { fake, token, allNodes } = unsealedCluster({ now: realTime });
    const posts = new Set<string>();
    const transport: Transport = request => {
      if (request.method === 'POST') posts.add(request.origin);
      return fake.transport(request);
    };
    const nodes = allNodes({ transport, clock: systemClock, retry: { attempts: 1 } });
    return { fake, nodes, posts, token };
  };

  it('sends its writes directly to the current leader, without relying on standby redirects', async () => {
    const { fake, nodes, posts, token } = finished();
    fake.stepDown();
    fake.clock.advance(20_000);
    const leader = fake.leader()?.url;
    expect(leader).not.toBe(fake.nodes[0]?.url);
    const running = bootstrapCluster(nodes, plan, { token });
    await vi.advanceTimersByTimeAsync(10_000);
    expect((await running).nodes).toHaveLength(3);
    expect([...posts]).toEqual([leader]);
  });

  it('does not revoke a root token other than the initial one', async () => {
    const { nodes, token } = finished();
    const [{ vault }] = nodes as [ClusterNode];
    const own = await vault.withToken(token).auth.token.create({ policies: ['root'] });
    const all = { ...plan, configure: () => {}, revokeRootToken: true };
    const running = bootstrapCluster(nodes, all, { token: own.client_token });
    await vi.advanceTimersByTimeAsync(10_000);
    expect((await running).rootTokenRevoked).toBe(false);
    expect(await vault.withToken(own.client_token).auth.token.lookupSelf()).toMatchObject({
      policies: ['root'],
    });
  });

  it('advises running it again if the leader dies during a request', async () => {
    const { fake, nodes, token } = finished();
    const leader = fake.leader()?.id as string;
    const options = {
      token,
      onEvent: ({ step, status }: BootstrapEvent) => {
        if (step === 'voters' && status === 'done') fake.kill(leader);
      },
    };
    const mounted = { ...plan, mounts: { secret: { type: 'kv' } } };
    const failing = bootstrapCluster(nodes, mounted, options).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await failing).toMatchObject({
      code: 'NETWORK',
      message: expect.stringMatching(
        /^bootstrapCluster: interrupted, .*; run this again with "shares" and "token"/,
      ),
    });
  });

  it('says in its error that the root token was already revoked if a node is unreachable in the final check', async () => {
    const { fake, nodes, token } = finished();
    const options = {
      token,
      onEvent: ({ step }: BootstrapEvent) => {
        if (step === 'revoke-root') fake.kill('node3');
      },
    };
    const all = { ...plan, configure: () => {}, revokeRootToken: true };
    const failing = bootstrapCluster(nodes, all, options).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(60_000);
    expect(await failing).toMatchObject({
      code: 'NOT_CONVERGED',
      message: expect.stringContaining(
        `the root token was revoked, and ${nodes[2]?.vault.nodes[0]} does not respond`,
      ),
    });
  });
});

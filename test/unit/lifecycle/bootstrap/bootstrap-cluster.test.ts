import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { ClusterNode } from '../../../../src/cluster/cluster-node.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import {
  type BootstrapEvent,
  bootstrapCluster,
} from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { createFakeCluster, createFakeVault, type FakeCluster } from '../../../../src/testing/index.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

/** A node that takes every request whose path has this in it, and never answers, until the request is broken off. */
function standingStillAt(part: string): { readonly node: ClusterNode; readonly open: () => number } {
  const fake = createFakeVault({ state: 'uninitialized', storage: 'raft' });
  let open = 0;
  const transport: Transport = request => {
    if (!request.path.includes(part)) return fake.transport(request);
    open++;
    return new Promise((_, reject) => {
      request.signal?.addEventListener('abort', () => {
        open--;
        reject(request.signal?.reason);
      });
    });
  };
  return {
    node: { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) },
    open: () => open,
  };
}

const plan = {
  init: { secret_shares: 3, secret_threshold: 2 },
  onKeys: () => {},
  autopilot: { min_quorum: 1 },
  revokeRootToken: false,
} as const;

describe.each([
  ['sys/seal-status', 'reaches its nodes'],
  ['autopilot/configuration', 'sets up autopilot'],
])('a bootstrap whose node stands still at %s while it %s', path => {
  it('leaves no request behind when it is called off', async () => {
    const { node, open } = standingStillAt(path);
    const stop = new AbortController();
    const failing = bootstrapCluster([node], plan, { signal: stop.signal }).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(2000);
    expect(open()).toBe(1);
    stop.abort();
    expect(open()).toBe(0);
    expect(await failing).toMatchObject({ code: 'ABORTED' });
    expect(vi.getTimerCount()).toBe(0);
  });

  it('leaves no request behind when its time is over', async () => {
    const { node, open } = standingStillAt(path);
    const failing = bootstrapCluster([node], plan, { timeoutMs: 20_000 }).catch((error: unknown) => error);
    await vi.advanceTimersByTimeAsync(2000);
    expect(open()).toBe(1);
    await vi.advanceTimersByTimeAsync(30_000);
    expect(await failing).toMatchObject({ code: 'NOT_CONVERGED' });
    expect(open()).toBe(0);
    expect(vi.getTimerCount()).toBe(0);
  });
});

it('a node that stood still for a moment is asked anew, and not given up for the first request', async () => {
  const fake = createFakeVault({ state: 'uninitialized', storage: 'raft' });
  let still = true;
  const transport: Transport = request => (still ? new Promise(() => {}) : fake.transport(request));
  const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) };
  let reached = false;
  const onEvent = ({ step, status }: { step: string; status: string }): void => {
    if (step === 'reach' && status === 'done') reached = true;
  };
  const stop = new AbortController();
  const ending = bootstrapCluster([node], plan, { onEvent, signal: stop.signal }).catch(() => {});
  await vi.advanceTimersByTimeAsync(2000);
  still = false;
  await vi.advanceTimersByTimeAsync(4000);
  expect(reached).toBe(true);
  stop.abort();
  await ending;
});

it('of servers that unseal themselves says that recovery keys were handed over', async () => {
  const fake = createFakeVault({ state: 'uninitialized', storage: 'raft' });
  const recovery = { keys: [], keys_base64: [], recovery_keys: ['a', 'b', 'c'], root_token: 'root' };
  const transport: Transport = async request => {
    const answer = await fake.transport(request);
    const made = request.method === 'PUT' && request.path.endsWith('/sys/init');
    return made ? { ...answer, status: 200, text: async () => JSON.stringify(recovery) } : answer;
  };
  const node = { id: 'node1', vault: new VaultClient({ address: fake.url, transport }) };
  const details: (string | undefined)[] = [];
  await bootstrapCluster([node], plan, {
    onEvent: ({ step, detail }) => void (step === 'keys' && details.push(detail)),
  }).catch(() => {});
  expect(details).toEqual(['3 recovery keys and the root token were handed over']);
});

describe('a bootstrap of a cluster that works', () => {
  const finished = (): { fake: FakeCluster; nodes: ClusterNode[]; posts: Set<string>; token: string } => {
    const fake = createFakeCluster({ nodes: 3 });
    const posts = new Set<string>();
    const transport: Transport = request => {
      if (request.method === 'POST') posts.add(request.origin);
      return fake.transport(request);
    };
    const { rootToken: token } = fake.initAndUnseal();
    const retry = { attempts: 1 };
    const nodes = fake.nodes.map(({ id, url }) => ({
      id,
      vault: new VaultClient({ address: url, transport, retry }),
    }));
    return { fake, nodes, posts, token };
  };

  it('speaks to the node that leads by now: standbys redirect for a moment, to where this client does not go', async () => {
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

  it('leaves a root token alive that did not come from the init', async () => {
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

  it('says that it can be run again when the leader dies over a request', async () => {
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

  it('says that the root token was revoked when a node cannot be asked about it any more', async () => {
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

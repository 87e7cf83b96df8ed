import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { openSession } from '../../../src/index.ts';
import {
  askShares,
  rekeyCluster,
  type UnsealClusterProgress,
  type UnsealClusterReport,
  unsealCluster,
  unsealNode,
} from '../../../src/lifecycle/index.ts';
import type { FakeClusterOptions } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { emptyCluster, unsealedCluster } from '../../support/fake-cluster.ts';
import { mistyped } from '../../support/wrong-share.ts';
import { networkError } from '../http/scripted-transport.ts';
import { memoryStore } from './memory-store.ts';

const ids = ['node1', 'node2', 'node3'];

/** `read` counts the shares that were taken from `source`, and `sentTo` lists the node of each share that was sent. */
function site(options: FakeClusterOptions = {}) {
  const cluster = unsealedCluster({ seed: 1, ...options });
  const { fake } = cluster;
  const sentTo: string[] = [];
  const transport: Transport = request => {
    if (request.path === '/v1/sys/unseal')
      sentTo.push(fake.nodes.find(({ url }) => url === request.origin)!.id);
    return fake.transport(request);
  };
  const read = vi.fn();
  async function* source(shares = cluster.shares): AsyncGenerator<string> {
    for (const share of shares) {
      await read();
      yield share;
    }
  }
  const restartAll = (): void => {
    for (const id of ids) fake.restart(id);
  };
  return {
    ...cluster,
    root: cluster.vault,
    vault: cluster.connect({ transport }),
    sentTo,
    read,
    source,
    restartAll,
  };
}

type Site = ReturnType<typeof site>;

const statesOf = ({ nodes }: UnsealClusterReport): string[] =>
  nodes.map(({ state }) => (state === 'active' || state === 'standby' ? 'unsealed' : state));

/** Rekeys while node1 is down, restarts all nodes, and returns the new shares. */
async function missRekey(
  { fake, root, shares, restartAll }: Site,
  secret_threshold: number,
): Promise<string[]> {
  fake.kill('node1');
  let keys: string[] = [];
  const secret_shares = secret_threshold === 1 ? 1 : 5;
  await rekeyCluster(root, {
    backup: false,
    shares,
    secret_shares,
    secret_threshold,
    allowSingleShare: true,
    onKeys(made) {
      keys = [...(made.keys ?? [])];
    },
  });
  restartAll();
  return keys;
}

describe('unsealCluster', () => {
  it('reads a threshold of shares once for all nodes, and reports its steps', async () => {
    const { fake, vault, source, read, restartAll } = site();
    restartAll();
    const events: UnsealClusterProgress[] = [];
    const report = await unsealCluster(vault, source(), { onProgress: event => events.push(event) });
    expect(report).toMatchObject({ leader: fake.leader()?.url, wrongShares: [], nextSteps: [] });
    expect(report.nodes).toMatchObject(vault.nodes.map(address => ({ address, changed: true })));
    expect(read).toHaveBeenCalledTimes(3);
    expect(events.filter(({ step }) => step === 'unsealed').map(({ done }) => done)).toEqual([1, 2, 3]);
    expect(events.at(-1)).toEqual({ step: 'waiting-for-leader', done: 3, total: 3 });
  });

  it('reads no share if no node is sealed', async () => {
    const { vault, source, read } = site();
    const { nodes } = await unsealCluster(vault, source());
    expect([nodes.some(({ changed }) => changed), read.mock.calls]).toEqual([false, []]);
  });

  it('rejects what is no source of shares, even if no node is sealed', async () => {
    const error = await failure(unsealCluster(site().vault, Promise.resolve([]) as never));
    expect(error.code).toBe('INVALID_INPUT');
  });

  it('sends nothing if there are too few shares', async () => {
    const { vault, source, shares, sentTo, restartAll } = site();
    restartAll();
    const error = await failure(unsealCluster(vault, source(shares.slice(0, 2))));
    expect([error.code, sentTo]).toEqual(['INVALID_INPUT', []]);
  });

  it('reads one more share after all nodes have rejected a set, and names the wrong one', async () => {
    const { vault, source, shares, read, restartAll } = site();
    restartAll();
    const report = await unsealCluster(vault, source([mistyped(shares[0]!), ...shares.slice(1)]));
    expect([report.wrongShares, report.nextSteps.length, read.mock.calls.length]).toEqual([
      ['shares[0]'],
      1,
      4,
    ]);
  });

  it('lets holders retype their shares if there is no other holder', async () => {
    const { vault, shares, restartAll } = site();
    restartAll();
    const entries = [mistyped(shares[0]!), shares[1], shares[2], ...shares];
    const prompt = askShares({ threshold: 3, holders: ['A', 'B', 'C'], ask: async () => entries.shift() });
    expect((await unsealCluster(vault, prompt)).nextSteps).toEqual([]);
  });

  it('reads no more shares once they prove to be of another cluster, and does not wait', async () => {
    const { vault, source, read, restartAll } = site();
    restartAll();
    const onProgress = vi.fn();
    const foreign = source(unsealedCluster({ seed: 2 }).shares);
    const error = await failure(unsealCluster(vault, foreign, { onProgress }));
    expect([error.code, read.mock.calls.length]).toEqual(['SHARES_REJECTED', 4]);
    expect(onProgress).not.toHaveBeenCalledWith(expect.objectContaining({ step: 'waiting-for-leader' }));
  });

  it('stops reading when someone else has unsealed the nodes', async () => {
    const { fake, nodeOf, vault, source, shares, read, sentTo } = site();
    fake.restart('node3');
    read.mockImplementation(() => unsealNode(nodeOf('node3').vault, shares));
    expect(statesOf(await unsealCluster(vault, source()))).toEqual(['unsealed', 'unsealed', 'unsealed']);
    expect([read.mock.calls.length, sentTo]).toEqual([1, []]);
  });

  it('closes the source when it is aborted', async () => {
    const { vault, restartAll } = site();
    restartAll();
    const stop = new AbortController();
    const iterator = { next: () => new Promise<never>(() => stop.abort()), return: vi.fn() };
    const run = unsealCluster(vault, { [Symbol.asyncIterator]: () => iterator }, { signal: stop.signal });
    expect([(await failure(run)).code, iterator.return.mock.calls.length]).toEqual(['ABORTED', 1]);
  });
});

describe('unsealCluster, while the leader keeps running,', () => {
  async function withRekeyMissedByNode3() {
    const cluster = site();
    const { fake, root, shares: previous } = cluster;
    fake.kill('node3');
    const keyStore = memoryStore();
    await rekeyCluster(root, {
      backup: false,
      shares: previous,
      secret_shares: 5,
      secret_threshold: 3,
      keyStore,
    });
    fake.restart('node3');
    return { ...cluster, previous, current: keyStore.keys?.keys ?? [] };
  }

  it.each([3, 5])('calls none of %i current shares wrong if a node takes the previous ones', async count => {
    const { vault, current, previous } = await withRekeyMissedByNode3();
    const report = await unsealCluster(vault, [...current.slice(0, count), ...previous]);
    expect([statesOf(report), report.wrongShares]).toEqual([['unsealed', 'unsealed', 'unsealed'], []]);
    expect(report.nextSteps).toEqual([expect.stringMatching(/^shares\[0\], .* Keep them.*missed a rekey/)]);
  });

  it('names a mistyped share beside both sets', async () => {
    const { vault, current, previous } = await withRekeyMissedByNode3();
    const shares = [...current, mistyped(previous[0]!), ...previous.slice(1)];
    expect((await unsealCluster(vault, shares)).wrongShares).toEqual(['shares[5]']);
  });

  it.each([
    [1, 1],
    [5, 2],
  ])('names a threshold of mistyped shares (%i shares, threshold %i)', async (count, threshold) => {
    const { fake, vault, shares } = unsealedCluster({ seed: 1 }, { shares: count, threshold });
    fake.restart('node3');
    const typos = shares.slice(0, threshold).map(mistyped);
    const { wrongShares } = await unsealCluster(vault, [...typos, ...shares.slice(-threshold)]);
    expect(wrongShares).toEqual(typos.map((_, at) => `shares[${at}]`));
  });

  it('names the shares of another key if they are too few to be a set', async () => {
    const { fake, vault, shares } = site();
    fake.restart('node3');
    const others = unsealedCluster({ seed: 2 }).shares.slice(0, 2);
    expect((await unsealCluster(vault, [...others, ...shares])).wrongShares).toEqual([
      'shares[0]',
      'shares[1]',
    ]);
  });
});

it('unsealCluster names a whole set of shares as wrong if the leader has rejected it', async () => {
  const { vault, shares, restartAll } = site();
  restartAll();
  const others = unsealedCluster({ seed: 2 }).shares.slice(0, 3);
  expect((await unsealCluster(vault, [...others, ...shares])).wrongShares).toHaveLength(3);
});

describe('unsealCluster unseals the other nodes', () => {
  it.each([1, 2, 3, 4])('if one has missed a rekey from a threshold of 3 to %i', async threshold => {
    const cluster = site();
    const report = await unsealCluster(cluster.vault, cluster.source(await missRekey(cluster, threshold)));
    expect(statesOf(report)).toEqual(['sealed', 'unsealed', 'unsealed']);
    expect(report.nextSteps).toEqual([expect.stringMatching(/missed a rekey/)]);
    expect([report.wrongShares, cluster.read.mock.calls.length]).toEqual([[], threshold]);
  });

  it.each<[string, string, (cluster: Site) => unknown]>([
    ['is down', 'unreachable', ({ fake }) => fake.kill('node1')],
    ['has lost its data', 'uninitialized', ({ fake }) => fake.wipe('node1')],
    ['is in a seal migration', 'sealed', ({ fake }) => fake.restart('node1', { seal: { type: 'transit' } })],
    [
      'is frozen',
      'unreachable',
      ({ fake }) => {
        vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
        const ticker = setInterval(() => vi.advanceTimersByTime(1000), 5);
        onTestFinished(() => {
          clearInterval(ticker);
          vi.useRealTimers();
        });
        fake.pause('node1');
      },
    ],
  ])('if one %s, and sends it no share', async (_, state, harm) => {
    const cluster = site();
    cluster.restartAll();
    harm(cluster);
    const report = await unsealCluster(cluster.vault, cluster.shares);
    expect(statesOf(report)).toEqual([state, 'unsealed', 'unsealed']);
    expect(report.nextSteps).toEqual([expect.stringContaining(cluster.fake.node('node1').url)]);
    expect(cluster.sentTo).not.toContain('node1');
  });

  it('that come up while it waits for a leader, without another prompt', async () => {
    const { fake, vault, source, read, restartAll } = site();
    restartAll();
    for (const id of ['node2', 'node3']) fake.kill(id);
    const onProgress = ({ step, done, problem }: UnsealClusterProgress): void => {
      if (step === 'waiting-for-leader' && done === 1 && !problem) fake.restart('node2');
    };
    const report = await unsealCluster(vault, source(), { onProgress });
    expect([statesOf(report), read.mock.calls.length]).toEqual([['unsealed', 'unsealed', 'unreachable'], 3]);
  });
});

describe('unsealCluster retries', () => {
  it.each<[string, (cluster: Site) => unknown]>([
    [
      'a node whose first status request fails',
      ({ fake }) => fake.faults.on({ node: 'node3', path: 'sys/seal-status' }).reset('before').times(1),
    ],
    [
      'nodes that are all unreachable at first',
      ({ fake }) => fake.faults.on({}).reset('before').until('20s'),
    ],
    [
      'a node that is unreachable for a second',
      ({ fake }) => fake.faults.on({ node: 'node3' }).reset('before').until('1s'),
    ],
    ...(['before', 'after-commit'] as const).map((when): [string, (cluster: Site) => unknown] => [
      `a node whose second share is reset (${when})`,
      ({ fake }) => fake.faults.on({ node: 'node3', path: 'sys/unseal' }).reset(when).skip(1).times(1),
    ]),
  ])('%s', async (_, harm) => {
    const cluster = site();
    cluster.fake.restart('node3');
    harm(cluster);
    const { nodes, nextSteps } = await unsealCluster(cluster.vault, cluster.source());
    expect([nodes[2]?.changed, nextSteps, cluster.read.mock.calls.length]).toEqual([true, [], 3]);
  });

  it('a node whose shares never arrive only a few times', async () => {
    const { fake, vault, shares, sentTo, restartAll } = site();
    restartAll();
    fake.faults.on({ node: 'node3', path: 'sys/unseal' }).reset('before');
    const { nodes } = await unsealCluster(vault, shares);
    expect(nodes[2]).toMatchObject({ state: 'sealed', error: { code: 'NETWORK' } });
    expect(sentTo.filter(id => id === 'node3')).toHaveLength(3);
  });

  it('no failure that is not an outage', async () => {
    const { fake, vault, shares } = site();
    fake.faults.on({}).respond(403);
    const startMs = fake.clock.now();
    await failure(unsealCluster(vault, shares));
    expect(fake.clock.now() - startMs).toBeLessThan(1000);
  });
});

describe('unsealCluster, with a node that joins through retry_join,', () => {
  async function joiningSite(cluster = site()) {
    const { fake, nodeOf, connect } = cluster;
    const { id } = fake.add();
    await nodeOf(id).vault.raft.join({ leader_api_addr: fake.node('node1').url, retry: true });
    fake.clock.advance('3s');
    const vault = connect({ nodes: fake.nodes.slice(1).map(({ url }) => url), timeoutMs: 500 });
    return { ...cluster, vault, sent: () => fake.requests.match({ node: id, path: 'sys/unseal' }) };
  }

  it('sends it only the set that a member has accepted', async () => {
    const { fake, vault, source, shares, sent } = await joiningSite();
    fake.restart('node3');
    const report = await unsealCluster(vault, source([mistyped(shares[0]!), ...shares.slice(1)]));
    expect([report.nodes[3]?.changed, report.wrongShares, sent().length]).toEqual([true, ['shares[0]'], 3]);
  });

  it('sends it no shares that one member has accepted and another has rejected', async () => {
    const cluster = site({ nodes: 5 });
    const { fake, connect, shares } = cluster;
    fake.kill('node5');
    const root = connect({ nodes: [] });
    await rekeyCluster(root, { backup: false, shares, secret_shares: 5, secret_threshold: 3, onKeys() {} });
    const { vault, sent } = await joiningSite(cluster);
    for (const id of ['node4', 'node5']) fake.restart(id);
    const { nodes } = await unsealCluster(vault, shares);
    expect(nodes.slice(3)).toMatchObject([
      { error: { code: 'SHARES_REJECTED' } },
      { changed: true },
      { changed: false },
    ]);
    expect(sent()).toEqual([]);
  });

  it('sends it the shares if a gateway hides whether it has data', async () => {
    const { fake, vault, shares } = await joiningSite();
    fake.faults.on({ path: 'sys/storage/raft/join' }).respond(403);
    expect((await unsealCluster(vault, shares)).nodes[3]).toMatchObject({ changed: true });
  });

  it('recognizes it behind a gateway with a path prefix', async () => {
    const { fake, connect, source, sent } = await joiningSite();
    const nodes = fake.nodes.slice(1).map(({ url }) => `${url}/vault`);
    const vault = connect({
      address: `${fake.node('node1').url}/vault`,
      nodes,
      transport: request =>
        fake.transport({
          ...request,
          origin: request.origin.replace(/\/vault$/, ''),
          path: request.path.replace(/^\/vault/, ''),
        }),
    });
    const { nextSteps } = await unsealCluster(vault, source());
    expect([nextSteps, sent()]).toEqual([[expect.stringContaining('joinNode')], []]);
  });

  it('leaves it sealed, and reads no share, if no member can verify them', async () => {
    const { vault, source, read, sent } = await joiningSite();
    const { nextSteps } = await unsealCluster(vault, source());
    expect([nextSteps, read.mock.calls, sent()]).toEqual([[expect.stringContaining('joinNode')], [], []]);
  });
});

describe('unsealCluster, with a node that was removed while it was down,', () => {
  async function removedSite() {
    const cluster = site({ nodes: 4 });
    cluster.fake.kill('node4');
    await cluster.root.raft.removePeer('node4');
    await cluster.root.sys.policies.write('later', '# after the removal');
    return cluster;
  }

  it('advises against starting it, and sends it no share once it has started', async () => {
    const { fake, vault, shares, sentTo } = await removedSite();
    expect((await unsealCluster(vault, shares)).nextSteps).toEqual([
      expect.stringContaining('do not start it'),
    ]);
    fake.restart('node4');
    const { nodes, nextSteps } = await unsealCluster(vault, shares);
    expect([nodes[3]?.state, nextSteps, sentTo]).toEqual([
      'sealed',
      [expect.stringContaining('is no member')],
      [],
    ]);
  });

  it.each([
    ['no token', undefined],
    ['a token that is denied', 'unknown-token'],
  ])('unseals it with %s, and names it within 15 s', async (_, token) => {
    const { fake, vault, shares } = await removedSite();
    fake.restart('node4');
    const startedMs = fake.clock.now();
    const { nodes, nextSteps } = await unsealCluster(vault.withToken(token), shares);
    expect(nodes[3]).toMatchObject({ changed: true, error: { code: 'NOT_CONVERGED' } });
    expect(nextSteps).toEqual([expect.stringMatching(/:8230 .*If it was removed/)]);
    expect(fake.clock.now() - startedMs).toBeLessThan(15_000);
  });

  it('reports it as sealed if it seals itself meanwhile, as one of Vault does', async () => {
    const { fake, connect, shares } = await removedSite();
    fake.restart('node4');
    let polls = 0;
    const transport: Transport = request => {
      if (request.origin === fake.node('node4').url && request.path === '/v1/sys/leader' && ++polls === 8)
        fake.seal('node4');
      return fake.transport(request);
    };
    const { nodes, nextSteps } = await unsealCluster(connect({ transport, token: undefined }), shares);
    expect([nodes[3]?.state, nextSteps]).toEqual(['sealed', [expect.stringContaining('is sealed now')]]);
  });

  it('sends the shares to every node while a member is sealed too, and then names it', async () => {
    const { fake, vault, shares } = await removedSite();
    for (const id of ['node3', 'node4']) fake.restart(id);
    const report = await unsealCluster(vault, shares);
    expect(statesOf(report)).toEqual(Array(4).fill('unsealed'));
    expect(report.nextSteps).toEqual([expect.stringContaining(fake.node('node4').url)]);
  });

  it('unseals a member that the leader still lists, under another address than the client has', async () => {
    const { fake, root, connect, shares } = await removedSite();
    const nodes = await root.sys.haStatus();
    fake.faults.on({ path: 'sys/ha-status' }).respond(200, { data: { nodes } });
    fake.restart('node3');
    const alias = 'http://forwarded:8200';
    const vault = connect({
      nodes: [fake.node('node2').url, alias, fake.node('node4').url],
      transport: request =>
        fake.transport(request.origin === alias ? { ...request, origin: fake.node('node3').url } : request),
    });
    expect((await unsealCluster(vault, shares)).nodes[2]).toMatchObject({ state: 'standby', changed: true });
  });
});

it('unsealCluster names a standby that is stuck, although the first read of the leader fails', async () => {
  const { fake, root, connect } = site();
  fake.lag('node3', Number.POSITIVE_INFINITY);
  for (const name of ['a', 'b']) await root.sys.policies.write(name, '# not replicated');
  let failures = 1;
  const vault = connect({
    async transport(request) {
      const isCheck = String(new Headers(request.headers).get('x-requested-with')).includes('/follows/');
      if (isCheck && request.origin === fake.node('node1').url && failures-- > 0)
        throw networkError('ECONNREFUSED');
      return await fake.transport(request);
    },
  });
  const { nextSteps } = await unsealCluster(vault, []);
  expect([failures < 1, nextSteps]).toEqual([true, [expect.stringContaining(fake.node('node3').url)]]);
});

it.each([
  ['140s', [expect.stringContaining('missed a rotation')]],
  ['20s', []],
])(
  'unsealCluster names a node that returns %s after a key rotation only if it has missed the key',
  async (time, steps) => {
    const { fake, root, vault, shares } = site();
    fake.kill('node3');
    await root.write('sys/rotate', {});
    fake.clock.advance(time);
    fake.restart('node3');
    expect((await unsealCluster(vault, shares)).nextSteps).toEqual(steps);
  },
);

it('unsealCluster spends no use of a token after a restart of the whole cluster', async () => {
  const { root, vault, shares, restartAll } = site();
  const { client_token, accessor } = await root.auth.token.create({ policies: ['default'], num_uses: 5 });
  restartAll();
  expect((await unsealCluster(vault.withToken(client_token), shares)).nextSteps).toEqual([]);
  expect(await root.auth.token.lookupAccessor(accessor)).toMatchObject({ num_uses: 5 });
});

it('unsealCluster does not wait for the login of a session', async () => {
  const { fake, vault, shares } = site();
  const granted = await vault.auth.token.create({ ttl: 60, renewable: false });
  const login = vi.fn(() => new Promise<typeof granted>(() => {})).mockResolvedValueOnce(granted);
  const session = await openSession(vault, { name: 'slow', login });
  fake.clock.advance(61_000);
  fake.restart('node3');
  const startedMs = fake.clock.now();
  expect((await unsealCluster(session, shares)).nextSteps).toEqual([]);
  expect(fake.clock.now() - startedMs).toBeLessThan(3000);
  void session.close();
});

describe('unsealCluster has no next step', () => {
  it.each([0, 3, '5s'])('for a standby with a lag of %s on a frozen clock', async lag => {
    const { fake, root, connect } = site();
    fake.clock.freeze();
    fake.lag('node3', lag);
    await root.sys.policies.write('new', '# not replicated yet');
    const { nextSteps } = await unsealCluster(connect({ clock: fake.clock.forClient }), []);
    expect(nextSteps).toEqual([]);
  });
});

describe('unsealCluster, if someone else unseals a node', () => {
  it.each([
    ['after the last share was read', 'seal-status', 2],
    ['just before its first share', 'unseal', 1],
  ])('%s, takes that for no proof of the shares', async (_, path, turn) => {
    const { fake, connect, nodeOf, source, shares, read, restartAll } = site();
    restartAll();
    let turns = 0;
    const transport: Transport = async request => {
      const isWatched = request.origin === fake.node('node1').url && request.path.endsWith(`/${path}`);
      if (isWatched && read.mock.calls.length === 3 && ++turns === turn)
        await unsealNode(nodeOf('node1').vault, shares);
      return await fake.transport(request);
    };
    const typed = source([mistyped(shares[0]!), ...shares.slice(1)]);
    const { nodes, wrongShares } = await unsealCluster(connect({ transport }), typed);
    expect([nodes.map(({ changed }) => changed), wrongShares]).toEqual([[false, true, true], ['shares[0]']]);
  });
});

describe('unsealCluster throws', () => {
  it('if the shares unseal only the node that has missed a rekey, and names the others', async () => {
    const cluster = site();
    await missRekey(cluster, 3);
    const error = await failure(unsealCluster(cluster.vault, cluster.shares));
    expect(error).toMatchObject({ code: 'NO_ACTIVE_NODE', cause: { code: 'SHARES_REJECTED' } });
    for (const address of cluster.vault.nodes) expect(error.message).toContain(address);
  });

  it.each([2, 3])('if %i of 3 nodes are down', async count => {
    const { fake, vault, shares, restartAll } = site();
    restartAll();
    for (const id of ids.slice(0, count)) fake.kill(id);
    const error = await failure(unsealCluster(vault, shares));
    expect(error).toMatchObject({ code: 'NO_ACTIVE_NODE', cause: { code: 'NETWORK' } });
  });

  it('if no node is initialized', async () => {
    const { vault } = emptyCluster().nodeOf('node1');
    expect((await failure(unsealCluster(vault, []))).code).toBe('NOT_INITIALIZED');
  });

  it.each([
    ['before it reads a share', ['node2'], 0],
    ["instead of taking the other cluster's leader for its own", ['node1', 'node2'], 3],
  ])('if a node belongs to another cluster, %s', async (_, sealed, reads) => {
    const { fake, connect, source, read } = site();
    const other = unsealedCluster({ seed: 2 }).fake;
    for (const id of sealed) fake.restart(id);
    const foreign: string[] = [];
    const transport: Transport = request => {
      if (request.origin !== fake.node('node3').url) return fake.transport(request);
      foreign.push(request.method);
      return other.transport({ ...request, origin: other.node('node1').url });
    };
    const error = await failure(unsealCluster(connect({ transport }), source()));
    expect([error.code, read.mock.calls.length]).toEqual(['CLUSTER_MISMATCH', reads]);
    expect(new Set(foreign)).toEqual(new Set(['GET']));
  });
});

describe('unsealCluster with auto-unseal', () => {
  const seal = { type: 'transit' };

  it('reads no share for a node that unseals itself after some seconds', async () => {
    const { fake, vault, source, read } = site({ seal });
    fake.seal('node3');
    const onProgress = ({ step }: UnsealClusterProgress): void => {
      if (step === 'waiting-for-auto-unseal') fake.restart('node3');
    };
    expect((await unsealCluster(vault, source(), { onProgress })).nextSteps).toEqual([]);
    expect(read).not.toHaveBeenCalled();
  });

  it.each([60_000, 1000])(
    'sends recovery shares to a node that was sealed by hand, in %i ms',
    async timeoutMs => {
      const { fake, vault, source } = site({ seal });
      fake.seal('node3');
      expect((await unsealCluster(vault, source(), { timeoutMs })).nodes[2]).toMatchObject({ changed: true });
    },
  );

  it.each(['recovery shares', 'no shares'])(
    'names the KMS key of a node with another key, given %s',
    async given => {
      const { fake, vault, shares } = site({ seal });
      fake.restart('node3', { seal: { ...seal, key: 'other' } });
      const { message } = await failure(unsealCluster(vault, given === 'no shares' ? [] : shares));
      expect(message).toContain('KMS key');
      expect(message).not.toContain('rekey');
    },
  );
});

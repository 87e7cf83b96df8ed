import { describe, expect, it, vi } from 'vitest';
import { sampleAddress } from '../../../src/cluster/load-balancer.ts';
import type { Transport, TransportRequest } from '../../../src/http/transport.ts';
import { rehearseShares, restoreSnapshot, unsealCluster, unsealNode } from '../../../src/lifecycle/index.ts';
import type { FakeClusterOptions } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';
import { snapshotOf } from '../lifecycle/snapshot-reader/random-tree.ts';

/** Returns the index of the node that gets a request. Each path has its own turns, and node 0 leads. */
type Choose = (turn: number, request: TransportRequest) => number;
type Options = FakeClusterOptions;

const roundRobin: Choose = turn => turn;
const perConnection: Choose = (turn, { onCertificate }) => (onCertificate ? turn : 0);
const isUpload = ({ method, path }: TransportRequest): boolean =>
  method === 'POST' && path.includes('raft/snapshot');

async function setup(choose: Choose, options: Options = {}) {
  const cluster = unsealedCluster({ timing: { restoreMs: 0, leaseMs: 0 }, ...options });
  const { fake, vault, connect } = cluster;
  const snapshot = await snapshotOf(vault);
  await vault.sys.mounts.enable('newer', { type: 'kv' });
  const turns = new Map<string, number>();
  const writes: string[] = [];
  const transport: Transport = request => {
    const turn = turns.get(request.path) ?? 0;
    turns.set(request.path, turn + 1);
    if (request.method !== 'GET') writes.push(request.path);
    return fake.transport({ ...request, origin: fake.nodes[choose(turn, request) % fake.nodes.length]!.url });
  };
  const balanced = connect({ address: 'http://balancer:8200', nodes: [], transport });
  const isRestored = async () => !('newer/' in (await vault.withReads('leader').sys.mounts.list()));
  return { ...cluster, balanced, snapshot, writes, isRestored };
}

it.each<[string, boolean, Choose]>([
  ['round robin', true, roundRobin],
  ['a TCP load balancer', true, perConnection],
  ['the leader', false, () => 0],
  ['a node that steps down', false, turn => (turn < 3 ? 0 : 1)],
  ['a node that is elected again', false, turn => (turn < 3 || turn > 10 ? 0 : 1)],
])('a sample of %s is balanced: %s', async (_, isBalanced, choose) => {
  const { balanced } = await setup(choose);
  expect(await sampleAddress(balanced, { signal: undefined })).toMatchObject({ isBalanced });
});

describe('restoreSnapshot', () => {
  it.each<[string, Choose]>([
    ['round robin', roundRobin],
    ['a TCP load balancer', perConnection],
    ['a connection that is the last one to the leader', (_, { onCertificate }) => (onCertificate ? 1 : 0)],
  ])('writes nothing to OpenBao through %s', async (_, choose) => {
    const { balanced, snapshot, writes } = await setup(choose);
    const { code, message } = await failure(restoreSnapshot(balanced, snapshot));
    expect({ code, writes }).toEqual({ code: 'RESTORE_NOT_APPLIED', writes: [] });
    expect(message).toContain('load balancer');
  });

  it('rejects a load balancer before it prompts for shares', async () => {
    const { balanced, snapshot, vault } = await setup(roundRobin, {
      unsafeAllowApiAudit: true,
      audit: [{ type: 'file', path: 'a', options: { file_path: 'stdout' } }],
    });
    await vault.sys.audit.enable('b', { type: 'file', options: { file_path: 'discard' } });
    const next = vi.fn();
    const shares = { [Symbol.asyncIterator]: () => ({ next }) };
    await expect(restoreSnapshot(balanced, snapshot, { shares })).rejects.toThrow('load balancer');
    expect(next).not.toHaveBeenCalled();
  });

  it.each<[string, Choose, Options?]>([
    ['an address that reaches only the leader', () => 0],
    ['a load balancer in front of a single node', roundRobin, { nodes: 1 }],
    ['a connection to the leader of Vault', perConnection, { flavor: 'vault-2.0' }],
  ])('works through %s', async (_, choose, options) => {
    const { balanced, snapshot, isRestored } = await setup(choose, options);
    await restoreSnapshot(balanced, snapshot);
    expect(await isRestored()).toBe(true);
  });

  it('uploads to the new leader after an election during the sample', async () => {
    const { fake, connect, snapshot, isRestored } = await setup(roundRobin);
    let samples = 0;
    const transport: Transport = request => {
      if (request.onCertificate && ++samples === 10) fake.elect('node2');
      return fake.transport(request);
    };
    const { leader } = await restoreSnapshot(connect({ transport }), snapshot);
    expect([leader, await isRestored()]).toEqual([fake.node('node2').url, true]);
  });

  it('fails if a node that was unreachable leads with the old data, and the others are sealed', async () => {
    const { fake, connect, snapshot } = await setup(roundRobin);
    let isUploaded = false;
    const transport: Transport = async request => {
      if (isUpload(request)) fake.elect('node2');
      isUploaded ||= isUpload(request);
      return isUploaded || request.origin === fake.node('node1').url
        ? await fake.transport(request)
        : responseOf(502, '');
    };
    expect((await failure(restoreSnapshot(connect({ transport }), snapshot))).code).toBe(
      'RESTORE_NOT_APPLIED',
    );
  });

  it('works if the sample is rate-limited', async () => {
    const { fake, connect, snapshot, isRestored } = await setup(roundRobin);
    const transport: Transport = async request =>
      request.onCertificate
        ? responseOf(429, '{"errors":["quota exceeded"]}')
        : await fake.transport(request);
    await restoreSnapshot(connect({ transport }), snapshot);
    expect(await isRestored()).toBe(true);
  });

  it('reports that nothing was restored if a standby of Vault redirects the upload', async () => {
    const { balanced, snapshot } = await setup((_, request) => Number(isUpload(request)), {
      flavor: 'vault-2.0',
    });
    expect(await failure(restoreSnapshot(balanced, snapshot))).toMatchObject({
      code: 'RESTORE_NOT_APPLIED',
      message: expect.stringContaining('load balancer'),
    });
  });

  it.each<[string, 'service' | 'batch', Choose]>([
    ['round robin', 'service', roundRobin],
    ['round robin', 'batch', roundRobin],
    ['a connection to that standby', 'service', (turn, { onCertificate }) => (onCertificate ? turn : 1)],
  ])(
    'fails if the sample misses a standby that gets the upload, with %s and a %s token',
    async (_, type, choose) => {
      let isUploaded = false;
      const { fake, vault, balanced, snapshot } = await setup((turn, request) => {
        isUploaded ||= isUpload(request);
        return isUpload(request) ? 1 : isUploaded ? choose(turn, request) : 0;
      });
      fake.seed({ policies: { restore: 'path "sys/storage/*" { capabilities = ["read", "update"] }' } });
      const { client_token } = await vault.auth.token.create({ type, policies: ['restore'] });
      const { code } = await failure(
        restoreSnapshot(balanced.withToken(client_token), snapshot, { timeoutMs: 3000 }),
      );
      expect([code, fake.node('node2').sealed]).toEqual(['NOT_CONVERGED', true]);
    },
  );
});

describe('a rehearsal', () => {
  it('starts no rekey on OpenBao through round robin', async () => {
    const { balanced, shares, writes } = await setup(roundRobin);
    await expect(rehearseShares(balanced, shares)).rejects.toThrow('load balancer');
    expect(writes).toEqual([]);
  });

  it.each<[string, Choose, Options?]>([
    ['a connection to the leader', perConnection],
    ['round robin on Vault', roundRobin, { flavor: 'vault-2.0' }],
    ['round robin with disable_standby_reads', roundRobin, { disableStandbyReads: true }],
  ])('works through %s', async (_, choose, options) => {
    const { balanced, shares } = await setup(choose, options);
    expect((await rehearseShares(balanced, shares)).proven).toHaveLength(shares.length);
  });
});

it.each([
  [1, 'list'],
  [1, 'prompt'],
  [3, 'list'],
])('unsealNode names a load balancer with %i of 3 nodes sealed, and a %s', async (count, source) => {
  const { fake, balanced, shares } = await setup(roundRobin);
  for (const { id } of fake.nodes.slice(0, count)) fake.restart(id);
  async function* prompt() {
    yield* shares;
  }
  await expect(unsealNode(balanced, source === 'list' ? shares : prompt())).rejects.toThrow('load balancer');
});

it('unsealNode does not take one unsealed node behind a load balancer for all', async () => {
  const { fake, balanced, shares } = await setup(turn => turn % 2);
  expect(await unsealNode(balanced, shares)).toMatchObject({ sealed: false });
  fake.restart('node1');
  await expect(unsealNode(balanced, shares)).rejects.toThrow('load balancer');
});

it.each([0, 1, 2, 3].flatMap(first => [1, 2, 3].map(count => [count, first])))(
  'unsealCluster names a load balancer with %i of 3 nodes sealed, at turn %i',
  async (count, first) => {
    const { fake, balanced, shares } = await setup(turn => turn + first);
    for (const { id } of fake.nodes.slice(-count)) fake.restart(id);
    await expect(unsealCluster(balanced, shares)).rejects.toThrow('load balancer');
  },
);

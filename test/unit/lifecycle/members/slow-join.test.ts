// @module-tag heavy

import { describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { failure } from '../../../support/failure.ts';
import { type ClusterWithSpare, clusterWithSpare } from './cluster-with-spare.ts';

interface Options {
  readonly timeoutMs?: number;
  readonly onProgress?: (progress: { readonly problem?: string }) => void;
}

type Join = Parameters<typeof addNode>[2];
type Procedure = (cluster: ClusterWithSpare, join: Join, options: Options) => Promise<unknown>;

const procedures: [string, Procedure][] = [
  ['joinNode', ({ vault, node }, join, options) => joinNode(node, { ...join, member: vault }, options)],
  ['addNode', ({ vault, node }, join, options) => addNode(vault, node, join, options)],
  [
    'replaceNode',
    ({ vault, node }, join, options) => replaceNode(vault, { oldId: 'node3', node, join }, options),
  ],
];

const autoUnseal = { seal: { type: 'transit', key: 'unseal' } } as const;
const never = 3_600_000;

function problemLog(): { readonly problems: string[] } & Required<Pick<Options, 'onProgress'>> {
  const problems: string[] = [];
  return { problems, onProgress: ({ problem }) => void (problem && problems.push(problem)) };
}

/**
 * Scripts a node that replays the log from before a rekey, as real servers do. It gets the old keyring at `dataMs` after
 * its last share, which makes it drop its shares, and rejects further ones until `rekeyMs`.
 */
function afterRekey(dataMs: number, rekeyMs: number) {
  // The fake also delays the node's first heartbeat by this, so it must end if the node is to become a voter.
  const cluster = clusterWithSpare({ timing: { joinUnsealMs: rekeyMs + 40_000 } });
  const { fake } = cluster;
  const resentAtMs: number[] = [];
  const outage = { fromMs: never, untilMs: never };
  let joinedMs: number | undefined;
  const reply = (status: number, body: object) => ({
    status,
    header: () => 'application/json',
    text: async () => JSON.stringify(body),
    stream: () => new ReadableStream<Uint8Array>(),
  });
  const transport: Transport = async request => {
    const { path } = request;
    if (joinedMs === undefined) {
      const response = await fake.transport(request);
      if (!path.endsWith('/unseal')) return response;
      const body = JSON.parse(await response.text());
      if (body.progress === 0) joinedMs = fake.clock.now();
      return reply(response.status, body);
    }
    const ms = fake.clock.now() - joinedMs;
    if (ms >= outage.fromMs && ms < outage.untilMs) throw new Error('connection reset');
    if (path.endsWith('raft/join') && ms >= dataMs) return reply(200, { joined: true });
    if (path.endsWith('/unseal')) resentAtMs.push(ms);
    if (path.endsWith('/unseal') && ms < rekeyMs)
      return reply(400, {
        errors: ['unable to retrieve stored keys: cipher: message authentication failed'],
      });
    return await fake.transport(request);
  };
  const [address] = cluster.node.vault.nodes as [string];
  const vault = new VaultClient({ address, transport, clock: cluster.vault.clock, retry: { attempts: 1 } });
  return { ...cluster, node: { id: cluster.node.id, vault }, resentAtMs, outage };
}

describe.each(procedures)('%s', (_, run) => {
  it.each([
    ['key shares', {}],
    ['auto-unseal', autoUnseal],
  ])('waits for a slow transfer with %s, reports it, and repeats no step', async (_, options) => {
    const cluster = clusterWithSpare({ ...options, timing: { joinUnsealMs: 70_000 } });
    const { problems, onProgress } = problemLog();
    await run(cluster, cluster.join, { onProgress });
    expect(problems.filter(problem => problem.includes('node4')).length).toBeGreaterThan(2);
    const paths = cluster.sent.filter(({ body }) => /"key"|leader_api_addr/.test(String(body)));
    expect(paths.length).toBeLessThanOrEqual(cluster.join.shares.length + 2);
  });

  it('resends the shares after a rekey, without reading their source again', async () => {
    const cluster = afterRekey(5000, 15_000);
    const read = vi.fn();
    async function* prompt(): AsyncGenerator<string> {
      for (const share of cluster.join.shares) {
        read();
        cluster.fake.clock.advance('10m');
        yield share;
      }
    }
    await run(cluster, { shares: prompt() }, {});
    expect(cluster.resentAtMs.at(-1)).toBeGreaterThanOrEqual(15_000);
    expect(read).toHaveBeenCalledTimes((await cluster.vault.sys.sealStatus()).t);
  });
});

describe('a joined node that is still sealed', () => {
  const join = ({ vault, node, join }: ClusterWithSpare, options: Options = {}) =>
    joinNode(node, { ...join, member: vault }, options);

  it.each([0, 7400, 8900, 20_000])(
    'gets no shares while it may still unseal itself with the first ones (data after %i ms)',
    async dataMs => {
      const cluster = afterRekey(dataMs, 0);
      await join(cluster);
      expect(cluster.resentAtMs[0]).toBeGreaterThanOrEqual(dataMs + 2000);
    },
  );

  it('gets the shares only every few seconds while it rejects them, and fails the call in the end', async () => {
    const cluster = afterRekey(0, never);
    const error = await failure(join(cluster));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toContain('message authentication failed');
    expect(cluster.resentAtMs.length).toBeLessThan(30);
  });

  it('is not reported as rejecting the shares after it was unreachable for a moment', async () => {
    const cluster = afterRekey(0, 15_000);
    Object.assign(cluster.outage, { fromMs: 10_000, untilMs: 10_300 });
    expect(await join(cluster)).toMatchObject({ node_id: 'node4' });
  });

  it.each([
    [30_000, 60_000],
    [90_000, 90_000],
  ])('fails the call if no data arrives (timeoutMs %i, after %i ms)', async (timeoutMs, expectedMs) => {
    const cluster = clusterWithSpare({ timing: { joinUnsealMs: never } });
    const startedMs = cluster.fake.clock.now();
    const error = await failure(join(cluster, { timeoutMs }));
    expect(error.code).toBe('NOT_CONVERGED');
    expect(error.message).toContain(cluster.fake.node('node4').clusterAddress);
    expect((cluster.fake.clock.now() - startedMs) / expectedMs).toBeCloseTo(1, 1);
  });

  it('unseals by itself if a gateway blocks the check for its data', async () => {
    const cluster = clusterWithSpare({ timing: { joinUnsealMs: 30_000 } });
    cluster.edit('sys/unseal', () =>
      cluster.fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(403),
    );
    expect(await join(cluster)).toMatchObject({ node_id: 'node4' });
  });

  it.each([{}, autoUnseal])('causes no report in a small cluster (%j)', async options => {
    const { problems, onProgress } = problemLog();
    await join(clusterWithSpare({ ...options, timing: { joinUnsealMs: 5000 } }), { onProgress });
    expect(problems).toEqual([]);
  });
});

it.each([
  ['error decrypting challenge: cipher: message authentication failed', true],
  ['connect: connection refused', false],
])('a join with auto-unseal that fails with "%s" blames the seal\'s key: %s', async (cause, isBlamed) => {
  const { fake, vault, node } = clusterWithSpare(autoUnseal);
  const errors = [`failed to join raft cluster: failed to send answer to raft leader node: ${cause}`];
  fake.faults.on({ path: '/v1/sys/storage/raft/join' }).respond(500, { errors });
  const { message } = await failure(joinNode(node, { member: vault }, { timeoutMs: 2000 }));
  expect([message.includes('same key'), message.includes('leaderApiAddress')]).toEqual([isBlamed, !isBlamed]);
});

it('explains why a new Vault node marks itself as removed, but not for one that was removed before', async () => {
  const cluster = clusterWithSpare({ flavor: 'vault-2.0', timing: { joinUnsealMs: never } });
  const transport: Transport = async request => {
    const response = await cluster.fake.transport(request);
    if (!request.path.endsWith('/seal-status')) return response;
    const isListed = (await cluster.vault.raft.configuration()).servers.length === 4;
    const status = { ...JSON.parse(await response.text()), removed_from_cluster: isListed };
    return { ...response, header: name => response.header(name), text: async () => JSON.stringify(status) };
  };
  const [address] = cluster.node.vault.nodes as [string];
  const node = { id: 'node4', vault: new VaultClient({ address, transport, clock: cluster.vault.clock }) };
  const add = () => failure(addNode(cluster.vault, node, cluster.join));
  expect((await add()).message).toContain('trailing_logs');
  expect((await add()).message).toMatch(/was removed(?!.*trailing_logs)/);
});

it('advises a longer timeoutMs if a node is still replaying the log from before a rekey', async () => {
  const cluster = afterRekey(5000, never);
  expect((await failure(addNode(cluster.vault, cluster.node, cluster.join))).message).toContain(
    '"timeoutMs"',
  );
});

import { describe, expect, it } from 'vitest';
import type { VaultClientOptions } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import {
  addNode,
  type RebuildOptions,
  type RebuildPlan,
  rebuildCluster,
  removeNode,
  unsealNode,
} from '../../../../src/lifecycle/index.ts';
import type { FakeClusterOptions } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { emptyCluster, unsealedCluster } from '../../../support/fake-cluster.ts';
import { responseOf } from '../../../support/response-of.ts';

const transit = { seal: { type: 'transit', key: 'a' } } as const;
const startOver = 'stop every server, empty its data directory, start it, and run this again';

/** Returns empty servers, and the snapshot of a cluster that has one secret. */
async function siteFor(lost: FakeClusterOptions = {}, servers: FakeClusterOptions = lost) {
  const origin = unsealedCluster({ seed: 1, ...lost });
  await origin.vault.sys.mounts.enable('kv', { type: 'kv' });
  await origin.vault.write('kv/app', { word: 'saved' });
  const source = new Uint8Array(await new Response(await origin.vault.raft.snapshot()).arrayBuffer());
  const shares = lost.seal ? undefined : origin.shares.slice(0, 3);
  const { fake, allNodes, nodeOf } = emptyCluster({ seed: 2, timing: { restoreMs: 0 }, ...servers });
  const restart: RebuildPlan['restart'] = ({ id }) => fake.restart(id);
  const nodes = allNodes();
  return {
    fake,
    nodes,
    nodeOf,
    source,
    shares,
    token: origin.token,
    root: nodes[0]!.vault.withNodes(fake.nodes.map(({ url }) => url)).withToken(origin.token),
    rebuild: (
      plan: Partial<RebuildPlan> = {},
      options: RebuildOptions = {},
      client?: Partial<VaultClientOptions>,
    ) => rebuildCluster(allNodes(client), source, { restart, shares, ...plan }, options),
    /** For each server: `empty`, the secret, or why it cannot be read. */
    contents: () =>
      Promise.all(
        nodes.map(async ({ vault }) =>
          (await vault.sys.sealStatus()).initialized
            ? await vault
                .withToken(origin.token)
                .read<{ word: string }>('kv/app')
                .then(
                  ({ data }) => data.word,
                  ({ code }) => code,
                )
            : 'empty',
        ),
      ),
  };
}

const [empty, saved] = [Array(3).fill('empty'), Array(3).fill('saved')];

describe.each([
  ['OpenBao', {}],
  ['Vault', { flavor: 'vault-2.0' }],
  ['OpenBao with auto-unseal', transit],
  ['Vault with auto-unseal', { flavor: 'vault-2.0', ...transit }],
] as const)('rebuildCluster on %s', (_, options: FakeClusterOptions) => {
  it('restores every node, runs the probe on each, and rejects a rerun', async () => {
    const { rebuild, contents, fake, token } = await siteFor(options);
    const probed: string[] = [];
    const { nextSteps } = await rebuild(
      {},
      {
        probe: async node =>
          probed.push(...node.nodes) > 0 && 'data' in (await node.withToken(token).read('kv/app')),
      },
    );
    expect([await contents(), probed]).toEqual([saved, fake.nodes.map(({ url }) => url)]);
    expect(nextSteps).toEqual([expect.stringContaining('are valid again')]);
    expect(await failure(rebuild())).toMatchObject({ code: 'ALREADY_INITIALIZED' });
    expect(await contents()).toEqual(saved);
  });

  it('names a node that has missed the snapshot, whose replacement completes the cluster', async () => {
    const { rebuild, contents, fake, root, nodes, shares } = await siteFor(options);
    const onProgress: RebuildOptions['onProgress'] = ({ phase }) =>
      phase === 'upload' && fake.partition(['node3']);
    const restart: RebuildPlan['restart'] = ({ id }) => {
      fake.restart(id);
      if (id === 'node3') fake.heal();
    };
    const { message } = await failure(rebuild({ restart }, { onProgress }));
    expect(message).toMatch(/node3 has missed the snapshot.*other nodes are fine.*replace node3/);
    fake.kill('node3');
    await removeNode(root, 'node3');
    fake.wipe('node3');
    await addNode(root, nodes[2]!, { shares });
    expect(await contents()).toEqual(saved);
  });

  it('keeps the data if "restart" fails, and a restart by hand completes the cluster', async () => {
    const { rebuild, contents, fake, nodes, shares } = await siteFor(options);
    const { message } = await failure(rebuild({ restart: () => Promise.reject(new Error('no ssh')) }));
    expect(message).toMatch(
      /\(no ssh\)\. The snapshot was uploaded, so empty no server, but fix that, then restart each/,
    );
    for (const { id, vault } of nodes) {
      fake.restart(id);
      if (shares) await unsealNode(vault, shares);
    }
    fake.clock.advance('1m');
    expect(await contents()).toEqual(saved);
  });

  it('reports no success if the server has dropped the snapshot', async () => {
    const { rebuild, fake } = await siteFor(options);
    const transport: Transport = async request =>
      request.path.endsWith('snapshot-force') ? responseOf(204, '') : await fake.transport(request);
    expect((await failure(rebuild({}, {}, { transport }))).message).toContain(startOver);
  });
});

describe('rebuildCluster changes nothing', () => {
  it.each([
    ['older servers', {}, { flavor: 'openbao-2.6' }, 'was written by OpenBao 2.7'],
    ['the other product', {}, { flavor: 'vault-2.0' }, '"allowVersionMismatch"'],
    ['auto-unseal in place of Shamir', {}, transit, 'has the seal "transit"'],
    ['Shamir in place of auto-unseal', transit, {}, 'has no "seal" block'],
  ] as const)('on %s', async (_, lost, servers, cause) => {
    const { rebuild, contents } = await siteFor(lost, servers);
    const { message } = await failure(rebuild());
    expect(message).toContain(cause);
    expect([message, await contents()]).toEqual([
      expect.stringMatching(/^rebuildCluster: .*No server was changed$/),
      empty,
    ]);
  });

  it('with bad shares, a truncated snapshot, a server that is down, or an abort before the init', async () => {
    const { rebuild, contents, shares = [], nodes, source, fake } = await siteFor();
    const stop = new AbortController();
    const onProgress: RebuildOptions['onProgress'] = ({ phase }) => phase === 'initialize' && stop.abort();
    const errors = [
      await failure(rebuild({ shares: undefined })),
      await failure(rebuild({ shares: shares.slice(1) })),
      await failure(rebuild({ shares: [...shares.slice(1), `${'5a'.repeat(32)}01`] })),
      await failure(rebuildCluster(nodes, source.subarray(0, -100), { shares, restart() {} })),
      await failure(rebuild({}, { signal: stop.signal, onProgress })),
    ];
    fake.kill('node3');
    errors.push(await failure(rebuild()));
    fake.restart('node3');
    expect(errors.map(({ code }) => code).join(' ')).toBe(
      'INVALID_INPUT INVALID_INPUT SHARES_REJECTED SNAPSHOT_INVALID ABORTED NETWORK',
    );
    for (const { message } of errors) expect(message).toMatch(/No server was changed$/);
    expect(await contents()).toEqual(empty);
  });

  it('if a server is initialized while the holders type', async () => {
    const { rebuild, contents, shares = [], nodes } = await siteFor();
    async function* typed() {
      await nodes[2]!.vault.sys.init({ secret_shares: 1, secret_threshold: 1 });
      yield* shares;
    }
    expect((await failure(rebuild({ shares: typed() }))).code).toBe('ALREADY_INITIALIZED');
    expect(await contents()).toEqual(['empty', 'empty', 'SEALED']);
  });
});

it('rebuildCluster does not advise emptying a node that has got other data since the check', async () => {
  const { rebuild, fake, nodes } = await siteFor(transit);
  const transport: Transport = async request => {
    if (request.path.endsWith('sys/init') && request.method !== 'GET') {
      await nodes[1]!.vault.sys.init({ recovery_shares: 1, recovery_threshold: 1 });
      fake.clock.advance('1m');
    }
    return await fake.transport(request);
  };
  const { code, message } = await failure(rebuild({}, {}, { transport }));
  expect([code, message]).toEqual(['CLUSTER_MISMATCH', expect.stringContaining('Keep the data of node2')]);
  expect(message).not.toContain(startOver);
});

it('rebuildCluster does not advise emptying the servers if it is aborted during the restarts', async () => {
  const { rebuild } = await siteFor();
  const stop = new AbortController();
  const onProgress: RebuildOptions['onProgress'] = ({ restarting }) => restarting?.done === 2 && stop.abort();
  expect((await failure(rebuild({}, { signal: stop.signal, onProgress }))).message).toContain(
    'empty no server',
  );
});

it('rebuildCluster names a gateway that blocks its marker before any node joins', async () => {
  const { rebuild, fake, contents } = await siteFor();
  const transport: Transport = async request =>
    request.path.includes('sys/wrapping/') ? responseOf(403, 'Forbidden') : await fake.transport(request);
  expect((await failure(rebuild({}, {}, { transport }))).message).toContain('Let requests for sys/wrapping/');
  expect((await contents()).slice(1)).toEqual(['empty', 'empty']);
});

it('rebuildCluster uploads nothing if a server has joined that is not in "nodes"', async () => {
  const { fake, nodes, source } = await siteFor(transit);
  const [first, second, third] = nodes;
  let joining: unknown;
  const onProgress: RebuildOptions['onProgress'] = ({ phase }) => {
    if (phase === 'join') joining ??= third!.vault.raft.join({ leader_api_addr: first!.vault.nodes[0] });
  };
  const rebuild = rebuildCluster(
    [first!, second!],
    source,
    { restart: ({ id }) => fake.restart(id) },
    { onProgress },
  );
  expect((await failure(rebuild)).message).toMatch(/members node1, node\d, node\d, but "nodes" has 2/);
  await joining;
});

it('rebuildCluster with auto-unseal reports no success if "restart" does nothing, and advises a restart', async () => {
  const { rebuild } = await siteFor(transit);
  const { message } = await failure(rebuild({ restart() {} }));
  expect(message).toMatch(/"restart".*empty no server, but fix that, then restart each node/);
});

it('rebuildCluster finds a wrong KMS key before any node joins', async () => {
  const { rebuild, contents } = await siteFor(transit, { seal: { type: 'transit', key: 'b' } });
  expect((await failure(rebuild())).message).toMatch(`KMS key of the lost cluster. The servers hold nothing`);
  expect((await contents()).slice(1)).toEqual(['empty', 'empty']);
});

it('rebuildCluster finds an audit block that conflicts with the snapshot before any node joins', async () => {
  const auditTo = (file_path: string) => ({ audit: [{ type: 'file', path: 'log', options: { file_path } }] });
  const { rebuild, contents } = await siteFor(auditTo('discard'), auditTo('stdout'));
  expect((await failure(rebuild())).message).toMatch(/differs in file_path.*a new name/);
  expect((await contents()).slice(1)).toEqual(['empty', 'empty']);
});

it('rebuildCluster goes on if only the response to the upload is lost', async () => {
  const { rebuild, contents, fake } = await siteFor();
  const transport: Transport = async request => {
    const response = await fake.transport(request);
    return request.path.endsWith('snapshot-force') ? responseOf(504, 'timeout') : response;
  };
  await rebuild({}, {}, { transport });
  expect(await contents()).toEqual(saved);
});

it('rebuildCluster sends the requests for each node through its own client', async () => {
  const { fake, nodeOf, source, shares, contents } = await siteFor();
  const nodes = fake.nodes.map(({ id, url }) =>
    nodeOf(id, {
      transport: request =>
        request.origin === url ? fake.transport(request) : Promise.reject(new Error('wrong certificate')),
    }),
  );
  await rebuildCluster(nodes, source, { shares, restart: ({ id }) => fake.restart(id) });
  expect(await contents()).toEqual(saved);
});

import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { demoteNode, removeNode, replaceNode } from '../../../src/lifecycle/index.ts';
import { fillDisk } from '../../servers/full-disk.ts';
import { type FlavorId, initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';
import { needsProgram } from '../../support/needs-program.ts';

/** node1 leads, node2 and node3 vote, and node4 is empty. */
async function start(flavor: FlavorId) {
  const cluster = await startCluster({ flavor, nodes: 4 });
  showLogsIfThisTestFails(cluster);
  const members = cluster.nodes.slice(0, 3);
  const { keys: shares, rootToken: token } = await initAndUnseal({ ...cluster, nodes: members });
  const nodes = members.map(({ address }) => address);
  const vault = new VaultClient({ address: cluster.first.address, nodes, token, timeoutMs: 5000 });
  const only = (id: string) => new VaultClient({ address: cluster.node(id).address, token });
  return {
    vault,
    only,
    replacement: { oldId: 'node3', node: { id: 'node4', vault: only('node4') }, join: { shares } },
    fill() {
      // The pause lets the cluster become idle. It blocks, because a procedure does not await `onProgress`.
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3000);
      return fillDisk(cluster.node('node2'));
    },
    write: () => only('node1').write('cubbyhole/test', { at: Date.now() }),
    voters: async () =>
      (await vault.raft.configuration()).servers
        .flatMap(({ node_id, voter }) => (voter ? node_id : []))
        .sort(),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

interface Row {
  readonly name: string;
  readonly change: (
    cluster: Awaited<ReturnType<typeof start>>,
    options: { timeoutMs?: number },
  ) => Promise<unknown>;
  readonly remedy: 'freed' | 'removed';
  readonly voters: readonly string[];
}

const rows: readonly Row[] = [
  {
    name: 'removeNode',
    change: ({ vault }, options) => removeNode(vault, 'node3', options),
    remedy: 'removed',
    voters: ['node1'],
  },
  {
    name: 'removeNode through the stuck voter',
    change: ({ only }, options) => removeNode(only('node2'), 'node3', options),
    remedy: 'freed',
    voters: ['node1', 'node2'],
  },
  {
    name: 'demoteNode',
    change: ({ vault }, options) => demoteNode(vault, 'node3', options),
    remedy: 'freed',
    voters: ['node1', 'node2'],
  },
  {
    name: 'replaceNode',
    change: ({ vault, replacement }, options) => replaceNode(vault, replacement, options),
    remedy: 'removed',
    voters: ['node1', 'node4'],
  },
];

describeOnServers('a voter with a full disk', flavor => {
  const limit = { timeout: 240_000 };
  const supported = rows.filter(({ name }) => name !== 'demoteNode' || flavor.product !== 'vault');

  it.for(supported)('stops $name until it is $remedy', limit, async ({ change, remedy, voters }, context) => {
    needsProgram(context, 'prlimit');
    await using cluster = await start(flavor.id);
    const free = cluster.fill();
    expect(await failure(change(cluster, { timeoutMs: 20_000 }))).toMatchObject({
      code: 'QUORUM_AT_RISK',
      message: expect.stringMatching(
        /node2 has not applied .* check its disk.* remove the unhealthy one first/,
      ),
    });
    await cluster.write();
    expect(await cluster.voters()).toEqual(['node1', 'node2', 'node3']);

    if (remedy === 'freed') free();
    else await removeNode(cluster.vault, 'node2');
    await change(cluster, {});
    await cluster.write();
    expect(await cluster.voters()).toEqual(voters);
  });

  it('fails a removal that cannot commit because the disk fills after the check', limit, async context => {
    needsProgram(context, 'prlimit');
    await using cluster = await start(flavor.id);
    let free: (() => void) | undefined;
    const removal = removeNode(cluster.vault, 'node3', {
      timeoutMs: 10_000,
      onProgress: ({ step }) => {
        if (step === 'change') free ??= cluster.fill();
      },
    });
    expect((await failure(removal)).message).toContain('was accepted, but is not confirmed');
    free?.();
    await cluster.write();
    expect(await cluster.voters()).toEqual(['node1', 'node2']);
  });
});

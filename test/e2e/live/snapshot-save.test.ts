import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { saveSnapshot } from '../../../src/lifecycle/snapshots/save-snapshot.ts';
import type { SnapshotSink } from '../../../src/lifecycle/snapshots/snapshot-sink.ts';
import { fileSink } from '../../../src/node/files/snapshot-file.ts';
import { verifySnapshot } from '../../../src/raft/archive/index.ts';
import { initAndUnseal, type ServerCluster, startCluster, unsealWith } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { combineAll } from '../../support/combine-all.ts';

/** `VAULT_LIFECYCLE_KILLS` raises the number of kills. Each takes ten seconds and an election. */
const kills = Number(process.env['VAULT_LIFECYCLE_KILLS'] ?? 3);
/** Far more than socket buffers hold, so that the leader dies while it is still sending. */
const mebibytes = Number(process.env['VAULT_LIFECYCLE_SNAPSHOT_MB'] ?? 64);

async function fill(vault: VaultClient): Promise<void> {
  await vault.sys.mounts.enable('bulk', { type: 'kv' });
  const kv = vault.kv1('bulk');
  // A raft entry holds at most 1 MiB.
  const value = randomBytes(720_000).toString('base64');
  const count = Math.ceil(mebibytes * 1.07);
  for (let at = 0; at < count; at += 2) {
    await Promise.all([at, at + 1].map(name => kv.write(String(name), { value: `${name}${value}` })));
  }
}

/** Throttles a sink to this many megabytes a second, and reports the bytes received so far. */
function slowly(
  sink: SnapshotSink,
  megabytesPerSecond: number,
  onBytes: (bytes: number) => void,
): SnapshotSink {
  return {
    async open() {
      const writing = await sink.open();
      const startedMs = performance.now();
      let bytes = 0;
      return {
        ...writing,
        async write(piece) {
          bytes += piece.length;
          const aheadMs = bytes / (megabytesPerSecond * 1000) - (performance.now() - startedMs);
          if (aheadMs > 5) await new Promise(resolve => setTimeout(resolve, aheadMs));
          onBytes(bytes);
          await writing.write(piece);
        },
      };
    },
  };
}

describeOnServers('saveSnapshot', flavor => {
  it(`retries and saves an intact file each of the ${kills} times that the leader is killed mid-download`, {
    timeout: 175_000,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { keysBase64, rootToken } = await initAndUnseal(cluster, { shares: 3, threshold: 2 });
    const shares = keysBase64.slice(0, 2).map(share => new Uint8Array(Buffer.from(share, 'base64')));
    const unsealKey = combineAll(shares);
    const vault = clientOf(cluster, rootToken);
    await fill(vault);
    const folder = mkdtempSync(join(tmpdir(), 'snapshot-save-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));

    let second = 0;
    for (let round = 0; round < kills; round++) {
      const path = join(folder, `${round}.snap`);
      const killAt = ((round + 0.5) / kills) * mebibytes * (flavor.product === 'vault' ? 0.75 : 1) * 1e6;
      let victim: string | undefined;
      let killing: Promise<void> | undefined;
      const sink = slowly(fileSink(path), 25, bytes => {
        if (bytes < killAt || victim === undefined || killing !== undefined) return;
        killing = cluster.nodes.find(node => node.address === victim)?.kill();
      });
      const saved = await saveSnapshot(vault, sink, {
        onProgress({ node }) {
          victim ??= node;
        },
      });
      await killing;
      // A partial file would have a hidden name.
      expect(readdirSync(folder).filter(name => name.startsWith('.'))).toEqual([]);
      const bytes = readFileSync(path);
      expect(createHash('sha256').update(bytes).digest('hex')).toBe(saved.sha256);
      const verdict = await verifySnapshot(bytes, { unsealKey, hasher: () => createHash('sha256') });
      expect(verdict).toMatchObject({ ok: true, sealedSums: 'opened', archiveBytes: saved.bytes });
      expect(killing).toBeDefined();
      if (saved.attempts > 1) {
        second++;
        expect(saved.leader).not.toBe(victim);
      }
      rmSync(path);
      for (const node of cluster.nodes) {
        if (node.pid !== undefined) continue;
        await node.start();
        await unsealWith(node, keysBase64.slice(0, 2));
      }
      await healthy(vault);
    }
    // The kills are spread evenly over the download, and each must cause a second attempt.
    expect(second).toBe(kills);
  });
});

function clientOf(cluster: ServerCluster, token: string): VaultClient {
  const nodes = cluster.nodes.map(node => node.address);
  return new VaultClient({ address: nodes[0] as string, nodes, token });
}

/** Waits until the killed node has rejoined, because killing the next leader earlier would lose the quorum. */
async function healthy(vault: VaultClient): Promise<void> {
  for (let turn = 0; turn < 400; turn++) {
    const state = await vault.raft.autopilot.state({ timeoutMs: 5000 }).catch(() => undefined);
    const servers = Object.values(state?.servers ?? {});
    // Autopilot takes longer to report healthy. It is enough that raft has heard from all three nodes.
    if (
      servers.length === 3 &&
      servers.every(server => server.last_term === servers[0]?.last_term && Number(server.last_index) > 0)
    )
      return;
    await new Promise(resolve => setTimeout(resolve, 100));
  }
  throw new Error('the killed node did not rejoin the cluster');
}

import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { expect, it, onTestFinished } from 'vitest';
import {
  inspectSnapshot,
  type SnapshotEntry,
  type SnapshotFlavor,
  snapshotEntries,
  verifySnapshot,
  writeSnapshot,
} from '../../../src/raft/archive/index.ts';
import { targets } from '../../contract/target-ids.ts';
import {
  initAndUnseal,
  plainRequest,
  type ServerNode,
  serverAvailable,
  startCluster,
  waitUntil,
} from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { archiveOf, filesOf, type InspectOutput } from '../../unit/raft/archive/archives.ts';

const timeout = 120_000;
/** Set it to 200 for an archive of about that many megabytes. */
const megabytes = Number(process.env['VAULT_LIFECYCLE_SNAPSHOT_MB'] ?? 8);

function requestSnapshot(node: ServerNode, token: string): Promise<Response> {
  return fetch(`${node.address}/v1/sys/storage/raft/snapshot`, { headers: { 'X-Vault-Token': token } });
}

async function downloadSnapshot(node: ServerNode, token: string): Promise<Uint8Array> {
  return new Uint8Array(await (await requestSnapshot(node, token)).arrayBuffer());
}

/** Uploads an archive and returns the status. A 204 only means that it was read, not that it has been applied. */
async function restore(node: ServerNode, token: string, archive: Uint8Array): Promise<number> {
  const response = await fetch(`${node.address}/v1/sys/storage/raft/snapshot`, {
    method: 'POST',
    headers: { 'X-Vault-Token': token },
    body: Buffer.from(archive),
  });
  await response.arrayBuffer();
  return response.status;
}

async function mountSecrets(node: ServerNode, token: string): Promise<void> {
  await plainRequest(node, 'POST', 'sys/mounts/kept', {
    token,
    body: { type: 'kv', options: { version: '1' } },
  });
}

async function writeValue(node: ServerNode, token: string, name: string, value: string): Promise<void> {
  await waitUntil('the mount accepts a write', async () => {
    return (await plainRequest(node, 'PUT', `kept/${name}`, { token, body: { value } })).status === 204;
  });
}

async function readValue(node: ServerNode, token: string, name: string): Promise<unknown> {
  const { body } = await plainRequest(node, 'GET', `kept/${name}`, { token });
  return (body?.['data'] as { value?: unknown } | undefined)?.value;
}

/** Returns the output of `vault operator raft snapshot inspect`, or undefined if Vault is not installed. */
function inspectedByVault(archive: Uint8Array): InspectOutput | undefined {
  const vault = serverAvailable('vault-1.21.4');
  if (!vault.ok) return undefined;
  const folder = mkdtempSync(join(tmpdir(), 'archive-test-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'taken.snap');
  writeFileSync(file, archive);
  const command = ['operator', 'raft', 'snapshot', 'inspect', '-format=json', file];
  const env = { PATH: process.env['PATH'] ?? '', HOME: folder };
  return JSON.parse(execFileSync(vault.path, command, { env, encoding: 'utf8' })) as InspectOutput;
}

describeOnServers('snapshot archives', flavor => {
  const layout: SnapshotFlavor = targets[flavor.id].line;

  it('verifySnapshot verifies a streamed snapshot and its sealed checksums, and lists the raft peers', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, nodes: 3 });
    showLogsIfThisTestFails(cluster);
    const { keysBase64, rootToken } = await initAndUnseal(cluster, { shares: 5, threshold: 3 });
    const shares = keysBase64.slice(1, 4).map(share => new Uint8Array(Buffer.from(share, 'base64')));
    const response = await requestSnapshot(cluster.first, rootToken);
    expect(response.headers.get('content-length')).toBeNull();
    const verdict = await verifySnapshot(response.body as ReadableStream<Uint8Array>, {
      unsealKey: combineAll(shares),
    });
    expect(verdict).toMatchObject({ ok: true, problems: [], sealedSums: 'opened', usualOrder: true });
    expect(verdict.compressed).toBe(flavor.product === 'vault');
    const servers = verdict.meta?.servers.toSorted((a, b) => a.id.localeCompare(b.id));
    expect(servers).toEqual(
      cluster.nodes.map(({ id, clusterAddress }) => {
        return { id, address: clusterAddress.replace(/^https?:\/\//, ''), suffrage: 'voter' };
      }),
    );
  });

  it("inspectSnapshot agrees with Vault's CLI, and writeSnapshot reproduces the bytes", {
    timeout,
  }, async context => {
    await using cluster = await startCluster({ flavor: flavor.id });
    showLogsIfThisTestFails(cluster);
    const { keysBase64, rootToken } = await initAndUnseal(cluster);
    const unsealKey = new Uint8Array(Buffer.from(keysBase64[0] as string, 'base64'));
    await mountSecrets(cluster.first, rootToken);
    for (let at = 0; at < megabytes; at++) {
      for (const half of [1, 2]) {
        await writeValue(cluster.first, rootToken, `${at}-${half}`, randomBytes(375_000).toString('base64'));
      }
    }
    const archive = await downloadSnapshot(cluster.first, rootToken);
    expect(archive.length).toBeGreaterThan(megabytes * 1e6);

    const inspection = await inspectSnapshot(archive, { hasher: () => createHash('sha256') });
    expect(inspection).toMatchObject({
      verdict: { ok: true },
      product: flavor.product,
      versions: [flavor.version],
      seal: { type: 'shamir', secretShares: 1, secretThreshold: 1 },
      hasKeyring: true,
    });

    const entries: SnapshotEntry[] = [];
    for await (const entry of snapshotEntries(archive, { hasher: () => createHash('sha256') }))
      entries.push(entry);
    const tar = gunzipSync(archive);
    const sealed = filesOf(archive).at(-1)?.data.subarray(3, 15);
    const { meta } = inspection.verdict;
    if (meta === undefined || sealed === undefined) throw new Error('no meta, or no sealed checksums');
    const written = writeSnapshot({
      flavor: layout,
      meta,
      entries,
      unsealKey,
      nonce: sealed,
      modifiedAtMs: Number.parseInt(tar.toString('latin1', 136, 147), 8) * 1000,
    });
    const again = new Uint8Array(
      await new Response(written as ReadableStream<Uint8Array<ArrayBuffer>>).arrayBuffer(),
    );
    const [, , sums, sealedSums] = filesOf(again);
    // Servers write the two checksum lines in random order, so only the bytes before the checksum files are compared.
    const untilSums = tar.length - gunzipSync(archiveOf([sums, sealedSums] as never)).length;
    expect(gunzipSync(again).subarray(0, untilSums).equals(tar.subarray(0, untilSums))).toBe(true);

    const vault = inspectedByVault(archive);
    if (vault === undefined) context.skip('compared with Vault only where Vault is installed');
    const { verdict, prefixes, total } = inspection;
    expect(vault).toEqual({
      Meta: {
        ID: verdict.meta?.id,
        Size: meta.size,
        Index: meta.index,
        Term: meta.term,
        Version: meta.version,
      },
      StatsKV: prefixes.map(({ prefix, count, bytes }) => ({ Name: prefix, Count: count, Size: bytes })),
      TotalCountKV: total.count,
      TotalSizeKV: total.bytes,
    });
    expect(inspectedByVault(again)).toEqual(vault);
  });

  it('the server restores an archive from writeSnapshot, and an archive with its files in reverse order', {
    timeout,
  }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const node = cluster.first;
    const { keysBase64, rootToken } = await initAndUnseal(cluster);
    const unsealKey = new Uint8Array(Buffer.from(keysBase64[0] as string, 'base64'));
    await mountSecrets(node, rootToken);
    await writeValue(node, rootToken, 'canary', 'before');
    const archive = await downloadSnapshot(node, rootToken);
    const entries: SnapshotEntry[] = [];
    for await (const entry of snapshotEntries(archive)) entries.push(entry);
    const { meta } = await verifySnapshot(archive);
    if (meta === undefined) throw new Error('no meta');
    const written = writeSnapshot({ flavor: layout, meta, entries, unsealKey, modifiedAtMs: Date.now() });
    const ours = new Uint8Array(
      await new Response(written as ReadableStream<Uint8Array<ArrayBuffer>>).arrayBuffer(),
    );
    const reversed = archiveOf(filesOf(archive).reverse());

    for (const [name, candidate] of [
      ['ours', ours],
      ['reversed', reversed],
    ] as const) {
      expect(await verifySnapshot(candidate, { unsealKey })).toMatchObject({
        ok: true,
        sealedSums: 'opened',
      });
      await writeValue(node, rootToken, 'canary', `after ${name}`);
      expect(await restore(node, rootToken, candidate)).toBe(204);
      await waitUntil(
        `${name} is applied`,
        async () => (await readValue(node, rootToken, 'canary')) === 'before',
      );
      // Vault 1.21 can hang forever if a restore arrives milliseconds after the previous one was applied.
      await new Promise(resolve => setTimeout(resolve, 1000));
    }
  });

  it('both the server and verifySnapshot reject each damaged archive', { timeout }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, timing: 'restore' });
    showLogsIfThisTestFails(cluster);
    const node = cluster.first;
    const { keysBase64, rootToken } = await initAndUnseal(cluster);
    const unsealKey = new Uint8Array(Buffer.from(keysBase64[0] as string, 'base64'));
    const archive = await downloadSnapshot(node, rootToken);
    const [meta, state, sums, sealed] = filesOf(archive);
    if (!meta || !state || !sums || !sealed) throw new Error('not four files');
    const changed = state.data.slice();
    changed[100] = (changed[100] as number) ^ 1;
    const damaged: Readonly<Record<string, Uint8Array>> = {
      'a changed state.bin': archiveOf([meta, { ...state, data: changed }, sums, sealed]),
      'an unknown member': archiveOf([...filesOf(archive), { name: 'extra', data: new Uint8Array(1) }]),
      'a member cut off': archiveOf(filesOf(archive), new Uint8Array(0)).subarray(0, 5000),
      'no sum of meta.json': archiveOf([
        meta,
        state,
        {
          ...sums,
          data: Buffer.from(
            Buffer.from(sums.data)
              .toString()
              .replace(/.*meta.json\n/, ''),
          ),
        },
        sealed,
      ]),
      'no gzip': gunzipSync(archive),
      'gzip of text': gzipSync('not a tar'),
      'sums sealed by another key': archiveOf([
        meta,
        state,
        sums,
        { ...sealed, data: sealed.data.map(byte => byte ^ 1) },
      ]),
    };
    for (const [name, candidate] of Object.entries(damaged)) {
      const status = await restore(node, rootToken, candidate);
      expect([400, 500], name).toContain(status);
      expect((await verifySnapshot(candidate, { unsealKey })).ok, name).toBe(false);
    }
  });
});

import { readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { clearUnfinished, findUnfinished } from '../../../examples/07-operator/restore-undo.ts';
import { VaultClient } from '../../../src/index.ts';
import {
  backupSchedule,
  findGoodBackup,
  listBackups,
  openSnapshot,
  pruneBackups,
  verifyBackup,
} from '../../../src/lifecycle/index.ts';
import { backupBucket, backupFolder } from '../../../src/node/index.ts';
import { parseShare } from '../../../src/shamir/index.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { MemoryStore } from '../../unit/lifecycle/memory-store.ts';
import { responseOf, S3StandIn } from '../../unit/node/bucket/s3-stand-in.ts';
import { StandInBucket } from '../../unit/node/bucket/stand-in-bucket.ts';
import { testSamples } from './samples.ts';

const unsealKeyOf = ({ keys }: { keys: string[] }) => combineAll(keys.map(parseShare));

/** The objects are put there directly, so that today's code has no part in their names. */
function bucketWith(folder: string) {
  const bucket = new StandInBucket(false, Date.now, undefined);
  const request = { method: 'PUT', query: {}, headers: {}, body: Buffer.alloc(0) };
  for (const name of readdirSync(folder))
    bucket.answer({ ...request, key: `prod/${name}`, body: readFileSync(join(folder, name)) });
  return backupBucket({
    ...new S3StandIn().createBucket(),
    folder: 'prod',
    transport: async ({ method, origin, path }) => {
      const { pathname, searchParams } = new URL(path, origin);
      const key = decodeURIComponent(pathname.split('/').slice(2).join('/'));
      return responseOf(bucket.answer({ ...request, method, key, query: Object.fromEntries(searchParams) }));
    },
  });
}

testSamples('backups', 'are listed, verified and decrypted', async (sample, { at, json }) => {
  const { path, manifests, keyFiles, secret } = sample;
  const store = sample.inBucket ? bucketWith(at(path)) : backupFolder(at(path));
  expect(await listBackups(store)).toMatchObject({ backups: manifests, unverified: [], broken: [] });
  expect((await findGoodBackup(store))?.manifest).toMatchObject(manifests[0]);
  for (const [index, manifest] of manifests.entries()) {
    const keys = json(keyFiles[index]);
    const unsealKey = unsealKeyOf(keys);
    expect(await verifyBackup(store, manifest, { unsealKey })).toMatchObject({
      ok: true,
      sealedSums: 'opened',
    });
    const newestForKey = manifests[keyFiles.indexOf(keyFiles[index])];
    expect((await findGoodBackup(store, { unsealKey }))?.manifest).toMatchObject(newestForKey);
    if (secret === undefined) continue;
    await using backup = await openSnapshot(() => store.read(manifest.snapshot), { shares: keys.keys });
    expect((await backup.secrets('secret').get('app/db')).data).toEqual(secret);
    expect(await backup.prove()).toMatchObject({ ok: true });
  }
});

testSamples(
  'sharedBackups',
  'the backups of a restored copy are told apart from those of its original',
  async ({ path, manifests, keyFile, kept }, { at, json }) => {
    const store = backupFolder(at(path));
    const [prefixed, ofCopy, ofOriginal] = manifests;
    const unsealKey = unsealKeyOf(json(keyFile));
    expect(await listBackups(store)).toMatchObject({ backups: manifests, unverified: [], broken: [] });

    const alone = await findGoodBackup(store, { prefix: 'staging', unsealKey });
    expect([alone.manifest, alone.nextSteps]).toMatchObject([prefixed, undefined]);
    // These two have the same cluster id, key and prefix, so only their members differ.
    const ambiguous = await findGoodBackup(store, { prefix: 'vault', unsealKey });
    expect(ambiguous.manifest).toMatchObject(ofCopy);
    expect(ambiguous.nextSteps?.join()).toContain(ofOriginal.snapshot);

    await pruneBackups(store, { last: 1 }, { nowMs: Date.parse(prefixed.takenAt) + 60_000 });
    expect((await listBackups(store)).backups.map(({ snapshot }) => snapshot)).toEqual(kept);
  },
);

testSamples(
  'upgradeBackups',
  'the backup of an upgrade outlasts pruning, and is good',
  async (sample, { at, json }) => {
    const { path, prefix, manifest } = sample;
    const store = backupFolder(at(path));
    const nowMs = Date.parse(manifest.takenAt) + 400 * 86_400_000;
    await pruneBackups(store, { last: 1 }, { clusterId: manifest.clusterId, nowMs });

    // Without its prefix it is listed like any other backup.
    for (const name of readdirSync(at(path)).filter(name => !name.startsWith(prefix))) rmSync(at(path, name));
    for (const name of readdirSync(at(path))) renameSync(at(path, name), at(path, name.slice(prefix.length)));
    const found = await findGoodBackup(store, { unsealKey: unsealKeyOf(json(sample.keyFile)) });
    expect(found?.manifest).toMatchObject({ ...manifest, snapshot: manifest.snapshot.slice(prefix.length) });
  },
);

testSamples('leases', 'the lease for backups passes on with the next fence', async ({ path }, { json }) => {
  const record = json(path);
  const cluster = createFakeCluster({ nodes: 1, seed: 3 });
  const { clock } = cluster;
  const { rootToken: token } = cluster.initAndUnseal();
  const { transport } = cluster;
  const address = cluster.nodes[0]?.url ?? '';
  const vault = new VaultClient({ address, transport, token, clock: clock.forClient });
  const passSecond = async (): Promise<void> => {
    clock.advance('1s');
    for (let turn = 0; turn < 200; turn++) await new Promise(resolve => setImmediate(resolve));
  };
  await vault.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  for (let second = 0; second < 30; second++) await passSecond();
  await vault.kv('secret').write('ops/backup-lease', record);

  const startedMs = clock.now();
  const schedule = backupSchedule(vault, {
    store: new MemoryStore(),
    everyMs: 3_600_000,
    lease: { mount: 'secret', path: 'ops/backup-lease' },
  });
  let saved: { readonly fence: number | undefined; readonly afterMs: number } | undefined;
  void (async () => {
    for await (const event of schedule.events)
      if (event.type === 'saved') saved = { fence: event.manifest.fence, afterMs: clock.now() - startedMs };
  })();
  for (let second = 0; second < 200 && saved === undefined; second++) await passSecond();
  const stopping = schedule.close();
  for (let second = 0; second < 50; second++) await passSecond();
  await stopping;

  expect(saved?.fence).toBe(record.fence + 1);
  // A runner that holds it may be alive: the record has to stand still for the time it was taken for.
  if (record.state === 'free') expect(saved?.afterMs).toBeLessThan(10_000);
  else expect(saved?.afterMs).toBeGreaterThanOrEqual(record.ttlMs);
});

testSamples(
  'unfinishedRestores',
  'the operator example finds and clears its marker',
  ({ path, ...point }, { at }) => {
    expect(findUnfinished(at(path), ['node1@other.example:8201'])).toBeUndefined();
    const found = findUnfinished(at(path), point.members.slice(-1));
    expect(found).toMatchObject(point);
    clearUnfinished(at(path), found!);
    expect(findUnfinished(at(path), point.members)).toBeUndefined();
  },
);

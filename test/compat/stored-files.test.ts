import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../src/client.ts';
import { writePeersJson } from '../../src/lifecycle/disaster-recovery/peers-json.ts';
import { backupSchedule, findGoodBackup, listBackups, verifyBackup } from '../../src/lifecycle/index.ts';
import { backupFolder } from '../../src/node/files/backup-folder.ts';
import { combine, formatShare, parseShare } from '../../src/shamir/index.ts';
import { createFakeCluster, createFakeVault, type Flavor } from '../../src/testing/index.ts';
import { MemoryStore } from '../unit/lifecycle/memory-store.ts';

/** What each release stored, on real servers that are gone; its keys open nothing. */
const here = fileURLToPath(new URL('.', import.meta.url));
const releases = readdirSync(here, { withFileTypes: true }).filter(({ name }) => /^\d+\./.test(name));

describe.for(releases.map(({ name }) => name))('what %s stored', version => {
  const folder = join(here, version, 'stored');
  const read = (...path: string[]) => JSON.parse(readFileSync(join(folder, ...path), 'utf8'));
  const expected = read('expected.json');
  const servers = readdirSync(folder, { withFileTypes: true }).filter(entry => entry.isDirectory());

  describe.for(servers.map(({ name }) => name))('on %s', server => {
    const keys = read(server, 'keys.json');
    const unsealKey = combine(keys.keys.slice(0, 3).map(parseShare));

    test('keys.json holds shares that combine, in both spellings', () => {
      expect([keys.keys.length, keys.keys_base64.length, typeof keys.root_token]).toEqual([5, 5, 'string']);
      expect(combine(keys.keys_base64.slice(2).map(parseShare))).toEqual(unsealKey);
    });

    test('backups are listed, verified and opened with the key', async () => {
      const store = backupFolder(join(folder, server, 'backups'));
      const { backups } = expected[server];
      const found = await listBackups(store);
      expect(found).toMatchObject({ backups, unverified: [], broken: [] });
      for (const manifest of found.backups)
        expect(await verifyBackup(store, manifest, { unsealKey })).toMatchObject({
          ok: true,
          sealedSums: 'opened',
        });
      expect((await findGoodBackup(store))?.manifest.snapshot).toBe(backups[0].snapshot);
    });

    test.for(['free', 'held'])('a %s lease for backups passes on with the next fence', async state => {
      const record = read(server, `lease-${state}.json`);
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
          if (event.type === 'saved')
            saved = { fence: event.manifest.fence, afterMs: clock.now() - startedMs };
      })();
      for (let second = 0; second < 200 && saved === undefined; second++) await passSecond();
      const stopping = schedule.stop();
      for (let second = 0; second < 50; second++) await passSecond();
      await stopping;

      expect(saved?.fence).toBe(record.fence + 1);
      // A runner that holds it may be alive: the record has to stand still for the time it was taken for.
      if (state === 'free') expect(saved?.afterMs).toBeLessThan(10_000);
      else expect(saved?.afterMs).toBeGreaterThanOrEqual(record.ttlMs);
    });
  });

  test.for(['hex', 'base64'])('shares as %s combine to their secret', spelling => {
    const { [spelling]: shares, secret } = expected.shares;
    expect(formatShare(combine(shares.slice(1, 4).map(parseShare)), 'hex')).toBe(secret);
  });

  test('peers.json is written as it was', () => {
    const peers = [
      { id: 'node1', address: '10.0.0.1:8201' },
      { id: 'node2', address: '[::1]:8201', nonVoter: true },
    ];
    expect(writePeersJson(peers)).toBe(expected.peersJson);
  });

  test.for(Object.keys(expected.fakeSeed7))('the fake of %s gives the same keys for a seed', flavor => {
    const fake = createFakeVault({ flavor: flavor as Flavor, seed: 7 });
    expect({ root: fake.keys.root, unseal: fake.keys.unseal }).toEqual(expected.fakeSeed7[flavor]);
  });
});

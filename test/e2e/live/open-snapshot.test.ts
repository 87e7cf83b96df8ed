import { randomBytes } from 'node:crypto';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { openSnapshot } from '../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { enableKv, snapshotOf } from '../../unit/lifecycle/snapshot-reader/random-tree.ts';

describeOnServers('a snapshot of a server with auto-unseal', flavor => {
  async function snapshotUnder(type: string, settings: Readonly<Record<string, string>>) {
    const lines = Object.entries(settings).map(([name, value]) => `${name} = "${value}"`);
    await using server = await startCluster({
      flavor: flavor.id,
      extra: `seal "${type}" {\n${lines.join('\n')}\n}`,
    });
    const { rootToken: token, keys: shares } = await initAndUnseal(server, {
      autoUnseal: true,
      shares: 3,
      threshold: 2,
    });
    const vault = new VaultClient({ address: server.first.address, token });
    await enableKv(vault, 'kv', 2);
    await vault.kv('kv').write('a', { a: 1 });
    return { file: await snapshotOf(vault), shares };
  }

  async function expectToOpen(...given: Parameters<typeof openSnapshot>): Promise<void> {
    await using backup = await openSnapshot(...given);
    expect((await backup.secrets('kv').get('a')).data).toEqual({ a: 1 });
    expect((await backup.prove()).shut).toEqual([]);
  }

  it('is decrypted through transit or a custom seal function, until min_decryption_version is raised', async () => {
    await using kms = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const client = { address: kms.first.address, token: (await initAndUnseal(kms)).rootToken };
    const vault = new VaultClient(client);
    await vault.write('sys/mounts/transit', { type: 'transit' });
    await vault.write('transit/keys/unseal', {});
    const key = { mount_path: 'transit/', key_name: 'unseal' };
    const { file, shares } = await snapshotUnder('transit', { ...client, ...key });
    const seal = { type: 'transit', vault, ...key } as const;

    await vault.write('transit/keys/unseal/rotate', {});
    await expectToOpen(file, { seal, shares });
    await expectToOpen(file, {
      async seal({ ciphertext }) {
        const { data } = await vault.write('transit/decrypt/unseal', {
          ciphertext: `${Buffer.from(ciphertext)}`,
        });
        return Buffer.from(Object(data).plaintext, 'base64');
      },
    });
    await expect(openSnapshot(file, { shares })).rejects.toThrow('recovery shares cannot replace it');
    await vault.write('transit/keys/unseal/config', { min_decryption_version: 2 });
    await expect(openSnapshot(file, { seal })).rejects.toThrow(/too old.*needs the key version ".*v1"/);
  });

  it.runIf(flavor.id.startsWith('openbao'))("can be decrypted with OpenBao's static seal key", async () => {
    const key = randomBytes(32).toString('base64');
    const { file, shares } = await snapshotUnder('static', { current_key_id: 'first', current_key: key });
    await expectToOpen(file, { seal: { type: 'static', key }, shares });
    await expect(openSnapshot(file, { seal: { type: 'static', key: randomBytes(32) } })).rejects.toThrow(
      '(key first)',
    );
  });
});

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { VaultClient } from '../src/client.ts';
import { restoreSnapshot } from '../src/lifecycle/restore/restore-snapshot.ts';
import { unsealKeyOf } from '../src/lifecycle/snapshots/unseal-key.ts';
import {
  addVersion,
  newKey,
  readConfig,
  writeKey,
  writeSecret,
} from '../src/testing/engines/kv/key-metadata.ts';
import { kv2Records } from '../src/testing/storage/kv2-records.ts';
import { Store } from '../src/testing/storage/store.ts';
import { type FlavorId, initAndUnseal, startCluster } from '../test/servers/index.ts';
import { editSnapshot, type SnapshotEditor } from '../test/unit/lifecycle/snapshot-reader/edit-snapshot.ts';

export interface Shape {
  readonly flavor: FlavorId;
  readonly secrets: number;
  readonly valueBytes: number;
}

/** The keys are those of a throw-away server. */
export interface BenchFile {
  readonly file: string;
  readonly shares: readonly string[];
  readonly token: string;
  /** The secret whose data comes last in the file, and so takes longest. */
  readonly path: string;
}

const folder = fileURLToPath(new URL('../.servers/bench-snapshots', import.meta.url));

/**
 * Returns a snapshot that a real server wrote, and keeps it for the next run. The secrets do not go through the API one by
 * one: their records are added to a small snapshot, which that server restores first.
 */
export async function benchFile(shape: Shape): Promise<BenchFile> {
  const file = join(folder, `${shape.flavor}-${shape.secrets}x${shape.valueBytes}.snap`);
  if (existsSync(`${file}.json`)) return { file, ...JSON.parse(readFileSync(`${file}.json`, 'utf8')) };
  await using server = await startCluster({ flavor: shape.flavor, timing: 'restore' });
  const { keys: shares, rootToken: token } = await initAndUnseal(server);
  const vault = new VaultClient({ address: server.first.address, token, timeoutMs: 600_000 });
  const snapshot = async () => new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
  await vault.sys.mounts.enable('secret', { type: 'kv-v2' });
  await vault.kv('secret').write('first', {});
  await vault.kv('secret').deleteMetadata('first');
  const editor = await editSnapshot(await snapshot(), unsealKeyOf(shares));
  const path = addSecrets(editor, shape);
  await restoreSnapshot(vault, await editor.pack(), { timeoutMs: 600_000 });
  await vault.kv('secret').get(path);
  mkdirSync(folder, { recursive: true });
  writeFileSync(file, await snapshot());
  writeFileSync(`${file}.json`, JSON.stringify({ shares, token, path }));
  return { file, shares, token, path };
}

function addSecrets(editor: SnapshotEditor, { secrets, valueBytes }: Shape): string {
  const store = new Store();
  const { key } = addVersion(newKey(Date.now()), readConfig(store), Date.now(), null);
  const value = 'x'.repeat(valueBytes);
  for (let at = 0; at < secrets; at++) {
    const path = `team-${at % 100}/secret-${at}`;
    writeKey(store, path, key);
    writeSecret(store, path, 1, { path, value });
  }
  const base = editor.nameLike(/\/policy\/metadata$/).replace('policy/metadata', '');
  let last = '';
  for (const [name, plain] of kv2Records(store, base.split('/')[2] as string)) {
    if (name > last) last = name;
    if (name !== 'policy/metadata') editor.write(base + name, plain);
    else {
      const policy = JSON.parse(`${editor.read(base + name)}`);
      policy.keys[1].key = JSON.parse(`${plain}`).keys[1].key;
      editor.write(base + name, JSON.stringify(policy));
    }
  }
  return /"path":"(.*?)"/.exec(`${editor.read(base + last)}`)?.[1] as string;
}

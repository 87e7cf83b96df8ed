// Takes two backups, prunes the first and restores the second: `backups.ts FOLDER`.
import { equal } from 'node:assert/strict';
import { join } from 'node:path';
import { VaultClient } from '@org/vault-lifecycle';
import { findGoodBackup, pruneBackups, restoreSnapshot, takeBackup } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, fileSource, fromEnv } from '@org/vault-lifecycle/node';

const folder = process.argv[2]!;
const store = backupFolder(folder);
const vault = new VaultClient(fromEnv());

await takeBackup(vault, store);
await vault.kv('secret').write('app/db', { user: 'backed up' });
const { snapshot } = await takeBackup(vault, store);
await vault.kv('secret').write('app/db', { user: 'changed later' });

await pruneBackups(store, { last: 1 });
equal((await findGoodBackup(store)).manifest.snapshot, snapshot);
equal((await restoreSnapshot(vault, fileSource(join(folder, snapshot)))).state, 'applied');

// Bootstraps a server into a key file, and tries to overwrite that file: `key-file.ts PATH`.
import { deepEqual, equal, rejects } from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { VaultClient } from '@org/vault-lifecycle';
import { bootstrapCluster, KeysExistError } from '@org/vault-lifecycle/lifecycle';
import { fromEnv, keyFile } from '@org/vault-lifecycle/node';

const path = process.argv[2]!;
await bootstrapCluster([{ id: 'node1', vault: new VaultClient(fromEnv()) }], {
  init: { secret_shares: 2, secret_threshold: 2 },
  keyStore: await keyFile(path),
});
deepEqual(readdirSync(dirname(path)), [basename(path)]);

// Windows ignores case, so this is the same file.
const again = await keyFile(path.toUpperCase());
equal((await again.loadMark!())?.threshold, 2);
await rejects(async () => again.prepare!(), KeysExistError);
await rejects(async () => again.save({ keys: ['ab'.repeat(33)] }), /already exists/);

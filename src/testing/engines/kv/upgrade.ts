import type { Core } from '../../endpoint/core.ts';
import type { Storage } from '../../storage/storage.ts';
import type { JsonObject } from '../../wire/json.ts';
import { addVersion, newKey, readConfig, writeKey, writeSecret } from './key-metadata.ts';

/** Upgrades the secrets of version 1. Each becomes the first version of its key. */
export function upgradeSecrets(storage: Storage, core: Core): void {
  const secrets = storage.keys('').map(path => [path, storage.get<JsonObject>(path) ?? {}] as const);
  for (const [path] of secrets) storage.delete(path);
  const by = core.facts.openbao
    ? null
    : { actor: 'kv_upgrade', operation: 'upgrade', entity_id: '', client_id: '' };
  const config = readConfig(storage);
  for (const [index, [path, secret]] of secrets.entries()) {
    // A real upgrade handles the secrets one by one, so their timestamps are microseconds apart.
    const atMs = core.now() + index / 1000;
    const { key } = addVersion(newKey(atMs), config, atMs, by);
    writeKey(storage, path, { ...key, oldestVersion: 1 });
    writeSecret(storage, path, 1, secret);
  }
}

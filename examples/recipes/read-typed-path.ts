/**
 * Reads a KV secret from a path that a user has typed, such as `team/kv//app?version=2` or
 * `secret/data/app`. Call it as `await readSecret(vault, input)`.
 */
import type { VaultClient } from '@org/vault-lifecycle';

interface Mount {
  path: string;
  type: string;
  options: { version?: string } | null;
}

export async function readSecret(vault: VaultClient, input: string): Promise<Record<string, unknown>> {
  const [name = '', version] = input.trim().split(/\?version=(\d+)$/);
  const path = name.split('/').filter(Boolean).join('/');
  if (path === '') throw new Error('the path is empty');
  const lookup = `sys/internal/ui/mounts/${path}`;
  const { path: mount, type, options } = (await vault.read<Mount>(lookup)).data;
  if (type !== 'kv' && type !== 'generic') throw new Error(`${mount} is not a KV engine`);
  if (!path.startsWith(mount)) throw new Error(`not a secret in ${mount}`);
  const rest = path.slice(mount.length);
  const key = options?.version === '2' ? rest.replace(/^data\//, '') : rest;
  const secret = version
    ? await vault.kv(mount).get(key, { version: Number(version) })
    : await vault.secrets(mount).get(key);
  return secret.data;
}

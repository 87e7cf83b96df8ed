/**
 * Creates a root CA in the engine at `pki`, cross-signs it with the old one, and makes it the default issuer.
 * The fake supports neither cross-signing nor root rotation.
 *
 * Distribute the new root to all peers before the old root or the cross-signed certificate expires, here in
 * 90 days. The mount's `max_lease_ttl` caps the new root's ten years, so raise it first.
 */
import { VaultClient } from '@org/vault-lifecycle';
import { fromEnv } from '@org/vault-lifecycle/node';

const vault = new VaultClient(fromEnv());

type Created = Record<'certificate' | 'csr' | 'key_id' | 'issuer_id', string>;
async function write(path: string, body: Record<string, string>) {
  const { data, warnings } = await vault.write<Created>(`pki/${path}`, body);
  for (const warning of warnings ?? []) console.warn(`${path}: ${warning}`);
  return data;
}

const name = { common_name: 'Example Root 2' };
const next = await write('root/rotate/internal', { ...name, ttl: '87600h' });
const { csr } = await write('intermediate/cross-sign', {
  ...name,
  key_ref: next.key_id,
});
const { certificate } = await write('issuer/default/sign-intermediate', {
  ...name,
  csr,
  ttl: '2160h',
});
await write('intermediate/set-signed', { certificate });
await write('root/replace', { default: next.issuer_id });

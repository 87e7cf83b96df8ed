import 'server-only'; // an import from a client component fails the build
import { isVaultError, openSession, VaultClient } from '@org/vault-lifecycle';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';
import { secretCache } from '@org/vault-lifecycle/secrets';
import { connection } from 'next/server';

async function open() {
  const session = await openSession(new VaultClient(fromEnv()), appRoleFromEnv());
  return { session, kv: secretCache(session, { ttlMs: 60_000, maxAgeMs: 600_000 }).kv('secret') };
}

// Next.js loads a module more than once, and again after each edit. One session serves them all.
const shared = globalThis as { vaultSecrets?: ReturnType<typeof open> };

export async function connect() {
  await connection(); // waits for a request, so no secret is read during the build
  shared.vaultSecrets ??= open().catch(error => {
    // Retry later, but not with rejected credentials: five such logins lock the role.
    if (!isVaultError(error, 'CREDENTIALS_REJECTED')) delete shared.vaultSecrets;
    throw error;
  });
  return await shared.vaultSecrets;
}

export async function secret<Data extends object>(path: string): Promise<Data> {
  const { kv } = await connect();
  return (await kv.get<Data>(path, { stale: true })).data;
}

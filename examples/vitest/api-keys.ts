import { randomUUID } from 'node:crypto';
import { isVaultError, type VaultClient } from '@org/vault-lifecycle';

/** Returns a customer's API key, and creates one if there is none. Callers that race get the same key. */
export async function apiKeyOf(vault: VaultClient, customer: string): Promise<string> {
  const kv = vault.withReads('leader').kv('secret');
  const path = `customers/${customer}`;
  try {
    await kv.write(path, { key: randomUUID() }, { cas: 0 });
  } catch (error) {
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
  }
  return (await kv.get<{ key: string }>(path)).data.key;
}

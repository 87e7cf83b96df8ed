import type { PgpKeys } from '../../cluster/key-ceremony.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';

type Backup = {
  readonly nonce: string;
  /** Messages in hex, by the fingerprint of their key. */
  readonly keys: Readonly<Record<string, readonly string[]>>;
};

type Kind = 'unseal' | 'recovery';

const backupKey = (kind: Kind): string => `core/${kind}-keys-backup`;

/** Stores the encrypted shares until they are deleted or replaced. */
export function putBackup(
  store: Storage,
  kind: Kind,
  nonce: string,
  { fingerprints }: PgpKeys,
  messages: readonly Uint8Array[],
): void {
  const keys: Record<string, string[]> = {};
  for (const [index, fingerprint] of fingerprints.entries()) {
    keys[fingerprint] = [...(keys[fingerprint] ?? []), (messages[index] as Uint8Array).toHex()];
  }
  store.put(backupKey(kind), { nonce, keys } satisfies Backup);
}

export function readBackup(store: Storage, kind: Kind = 'unseal'): LogicalResponse {
  const backup = store.get<Backup>(backupKey(kind));
  if (backup === undefined) throw errorResponse('no backed-up keys found');
  const { nonce, keys } = backup;
  const inBase64 = Object.entries(keys).map(([name, own]) => [
    name,
    own.map(hex => Buffer.from(hex, 'hex').toBase64()),
  ]);
  return { data: { nonce, keys, keys_base64: Object.fromEntries(inBase64) as JsonObject }, onTop: true };
}

export function deleteBackup(store: Storage, kind: Kind = 'unseal'): undefined {
  store.delete(backupKey(kind));
}

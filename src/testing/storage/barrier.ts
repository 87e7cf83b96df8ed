import { parseJson, stringifyJson } from '../../core/json.ts';
import { combine, split } from '../../shamir/index.ts';
import type { Random } from '../controls/seeded-random.ts';
import { openBytes, sealBytes } from './seal-bytes.ts';
import type { Storage } from './storage.ts';

export type Readable = Pick<Storage, 'get'>;

/** How the unseal key is split, or with auto-unseal the recovery key. */
export type SealConfig = {
  /** The type of the seal. Default `shamir`. */
  readonly type?: string;
  readonly shares: number;
  readonly threshold: number;
};

export type KeyringTerm = {
  readonly term: number;
  readonly key: string;
  readonly installMs: number;
  /** The number of storage writes at the time this key was added. Default 0. */
  readonly sinceWrites?: number;
};

export type Keyring = {
  readonly terms: readonly KeyringTerm[];
  readonly rotation: {
    readonly max_operations: number;
    readonly interval: number;
    readonly enabled: boolean;
  };
};

/** The names of the entries that unseal a storage. */
export const records = {
  config: 'core/seal-config',
  rootKey: 'core/hsm/barrier-unseal-keys',
  recoveryKey: 'core/recovery-key',
  keyring: 'core/keyring',
} as const;
/** Copies of the keys, encrypted with the keyring. They allow a node to decrypt a restored storage. */
export const keyCopies = { rootKey: 'core/root-key', unsealKey: 'core/shamir-kek' } as const;
/** The copy of the unseal key stays under the term in which it was written. Earlier releases stored the key alone. */
export type UnsealKeyCopy = { readonly key: string; readonly term: number } | string;
const defaultRotation = { max_operations: 3_865_470_566, interval: 0, enabled: true } as const;

/** Creates the unseal key, root key and keyring. With a KMS key, the shares are those of a recovery key. */
export function initializeBarrier(
  store: Storage,
  config: SealConfig,
  random: Random,
  nowMs: number,
  serviceKey?: Uint8Array,
): { readonly shares: readonly Uint8Array[]; readonly unsealKey: Uint8Array; readonly rootKey: Uint8Array } {
  const sharedKey = random.bytes(32);
  const unsealKey = serviceKey ?? sharedKey;
  const rootKey = random.bytes(32);
  store.put(records.config, config);
  putRootKey(store, unsealKey, rootKey, random);
  if (serviceKey) putRecoveryKey(store, serviceKey, sharedKey, random);
  else putUnsealKeyCopy(store, unsealKey, 1);
  putKeyring(store, rootKey, random, {
    terms: [{ term: 1, key: random.bytes(32).toBase64(), installMs: nowMs }],
    rotation: defaultRotation,
  });
  return { shares: splitKey(sharedKey, config, random), unsealKey, rootKey };
}

export function sealConfig(store: Readable): SealConfig | undefined {
  return store.get<SealConfig>(records.config);
}

export function sealType(store: Readable): string {
  return sealConfig(store)?.type ?? 'shamir';
}

export function putSealConfig(store: Storage, config: SealConfig): void {
  store.put(records.config, config);
}

export function putRootKey(store: Storage, unsealKey: Uint8Array, rootKey: Uint8Array, random: Random): void {
  const plain = Buffer.from(JSON.stringify([rootKey.toBase64()]));
  store.put(records.rootKey, sealBytes(unsealKey, plain, random.bytes(12)).toBase64());
}

/** The root key, or `undefined` if this is not the unseal key. */
export function openRootKey(store: Readable, unsealKey: Uint8Array): Uint8Array | undefined {
  // Before Vault 1.3, the shares were those of the root key itself. Such data can arrive in a snapshot.
  if (store.get(records.rootKey) === undefined) return openKeyring(store, unsealKey) && unsealKey;
  const plain = openRecord(store, records.rootKey, unsealKey);
  // Snapshots of earlier releases hold the bare key.
  if (plain === undefined || plain.length === 32) return plain;
  return Uint8Array.fromBase64(JSON.parse(Buffer.from(plain).toString())[0]);
}

export function putUnsealKeyCopy(store: Storage, unsealKey: Uint8Array, term: number): void {
  store.put(keyCopies.unsealKey, { key: unsealKey.toBase64(), term } satisfies UnsealKeyCopy);
}

export function copyOf(copy: UnsealKeyCopy): Exclude<UnsealKeyCopy, string> {
  return typeof copy === 'string' ? { key: copy, term: 1 } : copy;
}

export function putRecoveryKey(
  store: Storage,
  serviceKey: Uint8Array,
  key: Uint8Array,
  random: Random,
): void {
  store.put(records.recoveryKey, sealBytes(serviceKey, key, random.bytes(12)).toBase64());
}

export function openRecoveryKey(store: Readable, serviceKey: Uint8Array): Uint8Array | undefined {
  return openRecord(store, records.recoveryKey, serviceKey);
}

export function isRecoveryKey(store: Readable, serviceKey: Uint8Array, key: Uint8Array): boolean {
  const stored = openRecoveryKey(store, serviceKey);
  return stored !== undefined && Buffer.compare(stored, key) === 0;
}

function openRecord(store: Readable, name: string, key: Uint8Array, boundTo = ''): Uint8Array | undefined {
  const sealed = store.get<string>(name);
  return sealed === undefined || key.length !== 32
    ? undefined
    : openBytes(key, Uint8Array.fromBase64(sealed), boundTo);
}

/** `Keys` is included for tools that read a snapshot in a real server's format. */
export function keyringJson({ terms, rotation }: Keyring): Buffer {
  return Buffer.from(
    stringifyJson({ terms, rotation, Keys: terms.map(({ term, key }) => ({ Term: term, Value: key })) }),
  );
}

export function putKeyring(store: Storage, rootKey: Uint8Array, random: Random, keyring: Keyring): void {
  store.put(
    records.keyring,
    sealBytes(rootKey, keyringJson(keyring), random.bytes(12), records.keyring).toBase64(),
  );
  store.put(keyCopies.rootKey, rootKey.toBase64());
}

export function openKeyring(store: Readable, rootKey: Uint8Array): Keyring | undefined {
  // Snapshots of earlier releases do not bind it to its name.
  const plain =
    openRecord(store, records.keyring, rootKey, records.keyring) ??
    openRecord(store, records.keyring, rootKey);
  return plain && (parseJson(Buffer.from(plain).toString()) as Keyring);
}

export function splitKey(key: Uint8Array, config: SealConfig, random: Random): readonly Uint8Array[] {
  const { shares, threshold } = config;
  return split(key, { shares, threshold }, { random: bytes => bytes.set(random.bytes(bytes.length)) });
}

/** Combines shares into the unseal key, or returns the server's error message. Wrong shares produce a wrong key. */
export function combineParts(
  parts: readonly Uint8Array[],
  threshold: number,
): { readonly key: Uint8Array } | { readonly problem: string } {
  const [first] = parts;
  if (threshold === 1) return { key: first as Uint8Array };
  if (parts.some(part => part.length !== first?.length))
    return { problem: 'all parts must be the same length' };
  const coordinates = parts.map(part => part[part.length - 1]);
  if (new Set(coordinates).size !== parts.length) return { problem: 'duplicate part detected' };
  const zero = coordinates.indexOf(0);
  // The server accepts a share with x = 0, which is the secret itself.
  if (zero !== -1) return { key: (parts[zero] as Uint8Array).subarray(0, -1) };
  return { key: combine(parts, { threshold: parts.length }) };
}

import { fromBase64, toBase64 } from '../../core/bytes.ts';
import { parseJson, stringifyJson } from '../../core/json.ts';
import {
  copyOf,
  type Keyring,
  type KeyringTerm,
  keyCopies,
  openKeyring,
  type UnsealKeyCopy,
} from '../storage/barrier.ts';
import { openBytes, sealBytes } from '../storage/seal-bytes.ts';
import type { Store } from '../storage/store.ts';
import type { Json } from '../wire/json.ts';
import { putSealRecords, sealRecordNames, writeSealRecords } from './seal-records.ts';
import type { World } from './world.ts';

/** A storage entry as a snapshot holds it. */
export interface RawEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** Entries of a restored snapshot that cannot be decrypted yet. */
const sealedKey = 'core/sealed-entries';

/** Vault's name for the copy of the root key. */
const masterKey = 'core/master';
/** Records that a snapshot gets from the server's state. They are not stored. */
const derived = /^core\/(versions\/|upgrade\/|cluster\/local\/name$)/;
/** How long standbys can read a new key of the keyring with the one before. */
const upgradeMs = 120_000;

/** All entries of the storage, sorted by name. */
export function snapshotEntries(store: Store, rootKey: Uint8Array, { facts, clock }: World): RawEntry[] {
  const terms = openKeyring(store, rootKey)?.terms;
  if (terms === undefined) throw new Error('the keyring does not open with the root key in use');
  const keys = terms.map(({ key }) => fromBase64(key));
  const made = writeSealRecords(store, facts);
  const add = (name: string, value: Json, term = terms.length): void => {
    const head = Buffer.from([0, 0, 0, 0, 2]);
    head.writeUInt32BE(term);
    const sealed = sealBytes(keys[term - 1] as Uint8Array, Buffer.from(stringifyJson(value)));
    made.set(name, Buffer.concat([head, sealed]));
  };
  for (const [name, value] of store.entries()) {
    if (name === keyCopies.unsealKey) add(name, value, copyOf(value as UnsealKeyCopy).term);
    else if (name === keyCopies.rootKey && !facts.openbao) add(masterKey, value);
    else if (!made.has(name)) add(name, value);
  }
  add(`core/versions/${facts.version}`, { Version: facts.version }, 1);
  for (const next of terms.slice(1))
    if (clock.now() < next.installMs + upgradeMs) add(`core/upgrade/${next.term - 1}`, next, next.term - 1);
  const name = store.get<{ readonly name: string }>('core/cluster/local/info')?.name;
  if (!facts.openbao) made.set('core/cluster/local/name', Buffer.from(JSON.stringify({ name, id: '' })));
  return [...made].map(([key, value]) => ({ key, value })).sort((a, b) => (a.key < b.key ? -1 : 1));
}

/** Draws a nonce for each encrypted entry and one for the sums. The released ids of a seed count on that. */
export function advanceSeed(store: Store, { random }: World): void {
  const encrypted = [...store.entries()].filter(([name]) => !sealRecordNames.includes(name));
  random.bytes(12 * (encrypted.length + 1));
}

/** Replaces the storage by the entries of a snapshot. Encrypted ones stay encrypted until `openSealedEntries`. */
export function putRestored(store: Store, entries: readonly (readonly [key: string, value: string])[]): void {
  for (const [key] of [...store.entries()]) store.delete(key);
  const ofSeal = new Map<string, Buffer>();
  const sealed: Json[] = [];
  for (const [key, value] of entries) {
    if (sealRecordNames.includes(key)) ofSeal.set(key, Buffer.from(value, 'base64'));
    else sealed.push([key === masterKey ? keyCopies.rootKey : key, value]);
  }
  putSealRecords(store, ofSeal);
  store.put(sealedKey, sealed);
}

/** The keys of a restored storage, as far as the keyring from before opens their copies. */
export function copiesOfKeys(
  store: Store,
  keyring: Keyring,
): Readonly<Record<keyof typeof keyCopies, Uint8Array | undefined>> {
  const sealed = store.get<readonly (readonly [string, string])[]>(sealedKey) ?? [];
  const terms = [...keyring.terms];
  const read = (name: string): unknown => {
    const value = sealed.find(([key]) => key === name)?.[1];
    const plain = value && openEntry(Buffer.from(value, 'base64'), { ...keyring, terms });
    return plain ? parseJson(plain) : undefined;
  };
  const nextTerm = () => read(`core/upgrade/${terms.length}`) as KeyringTerm | undefined;
  for (let next = nextTerm(); next !== undefined; next = nextTerm()) terms.push(next);
  const [unsealKey, rootKey] = [keyCopies.unsealKey, keyCopies.rootKey].map(name => {
    const copy = read(name) as UnsealKeyCopy | undefined;
    return copy === undefined ? undefined : fromBase64(copyOf(copy).key);
  });
  return { unsealKey, rootKey };
}

/** Decrypts the entries of a restored snapshot with its root key. */
export function openSealedEntries(store: Store, rootKey: Uint8Array): void {
  const sealed = store.get<readonly (readonly [string, string])[]>(sealedKey);
  if (sealed === undefined) return;
  const keyring = openKeyring(store, rootKey);
  store.delete(sealedKey);
  for (const [key, value] of sealed) {
    const plain = keyring && openEntry(Buffer.from(value, 'base64'), keyring);
    if (plain !== undefined && !derived.test(key)) store.put(key, parseJson(plain) as Json);
  }
}

function openEntry(value: Buffer, keyring: Keyring): string | undefined {
  if (value.length < 5) return undefined;
  const term = keyring.terms.find(one => one.term === value.readUInt32BE(0));
  const plain = term && openBytes(fromBase64(term.key), value.subarray(5));
  return plain && Buffer.from(plain).toString();
}

/** Entries as plain data, to keep until the restore is applied. */
export function packEntries(entries: readonly RawEntry[]): readonly (readonly [string, string])[] {
  return entries.map(({ key, value }) => [key, toBase64(value)] as const);
}

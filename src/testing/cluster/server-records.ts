import { stringifyJson } from '../../core/json.ts';
import type { AuditDevice } from '../records/audit-device.ts';
import type { Mount } from '../records/mount.ts';
import { type NamespaceEntry, namespacePrefix } from '../server/namespace-store.ts';
import type { StoredPolicy } from '../server/policy-store.ts';
import {
  copyOf,
  type KeyringTerm,
  keyCopies,
  keyringJson,
  openKeyring,
  records,
  type UnsealKeyCopy,
} from '../storage/barrier.ts';
import { kv2Records } from '../storage/kv2-records.ts';
import { sealRecord } from '../storage/seal-bytes.ts';
import type { Storage } from '../storage/storage.ts';
import type { Json } from '../wire/json.ts';
import { encodeRaftTlsKey, raftTlsRecord } from './raft-tls.ts';
import { sealRecordNames, writeSealRecords } from './seal-records.ts';
import { versionHistory } from './version-history.ts';
import type { World } from './world.ts';

/** Vault's name for the copy of the root key. */
export const masterKey = 'core/master';
/** Each leadership has a record below it. */
export const leaderPrefix = 'core/leader/';
/** How long standbys can read a new key of the keyring with the one before. */
const upgradeMs = 120_000;

type Entry = readonly [name: string, value: Uint8Array];

/** One namespace: its storage, the prefix of its record names in a snapshot, and the keys of its records. */
interface Place {
  readonly store: Storage;
  readonly prefix: string;
  readonly terms: readonly KeyringTerm[];
}

const json = (value: unknown): Buffer => Buffer.from(stringifyJson(value));

/**
 * The storage as the encrypted records of a server. Keys, mounts, audit devices, namespaces, policies and KV get the real
 * layout; all other entries keep the fake's form.
 *
 * @param more - Further records of the root namespace, in clear.
 */
export function* serverRecords(
  store: Storage,
  rootKey: Uint8Array,
  world: World,
  more: Iterable<Entry>,
): Generator<Entry> {
  const { facts } = world;
  const root = yield* keyRecords({ store, prefix: '', terms: [] }, rootKey, world);
  for (const entry of [...contents(store, facts.openbao), ...more]) yield encrypt(root, entry);
  for (const { version } of versionHistory(store))
    yield encrypt(root, [`core/versions/${version}`, json({ Version: version })], 1);
  const raft = world.groups.find(group => group.store === store)?.state;
  if (raft?.activeId !== undefined && raft.activeSinceKeyTerm !== undefined) {
    const tenure = json({ term: raft.term, sinceMs: raft.activeSinceMs });
    const own = leaderPrefix + raft.leadership;
    yield encrypt(root, [own, tenure], raft.activeSinceKeyTerm);
    for (const [name, value] of raft.restoredLeaders)
      if (name !== own) yield [name, Uint8Array.fromBase64(value)];
  }
  if (raft?.raftTlsKey)
    yield encrypt(root, [raftTlsRecord, encodeRaftTlsKey(raft.raftTlsKey)], raft.raftTlsKey.keyringTerm);
  const name = store.get<{ readonly name: string }>('core/cluster/local/info')?.name;
  if (!facts.openbao) yield ['core/cluster/local/name', json({ name, id: '' })];

  const places = new Map([['', root]]);
  for (const namespace of valuesBelow<NamespaceEntry>(store, 'core/namespaces/')) {
    const parent = places.get(namespace.path.replace(/[^/]+\/$/, '')) ?? root;
    yield encrypt(parent, [`core/namespaces/${namespace.uuid}`, json(namespace)]);
    let place = {
      ...parent,
      store: store.below(namespacePrefix(namespace)),
      prefix: `namespaces/${namespace.uuid}/`,
    };
    const ownKey = place.store.get<string>(keyCopies.rootKey);
    if (ownKey !== undefined) place = yield* keyRecords(place, Uint8Array.fromBase64(ownKey), world);
    places.set(namespace.path, place);
    for (const entry of contents(place.store, facts.openbao)) yield encrypt(place, entry);
  }
}

function encrypt({ prefix, terms }: Place, [name, plain]: Entry, term = terms.length): Entry {
  const { key } = terms[term - 1] as KeyringTerm;
  const seal = () => sealRecord(Buffer.from(key, 'base64'), term, prefix + name, plain);
  return [prefix + name, remembered(`${term} ${key} ${prefix}${name}`, plain, seal)];
}

/** Most records are the same in the next snapshot. */
const recent = new Map<string, { readonly plain: Uint8Array; readonly sealed: Uint8Array }>();

function remembered(id: string, plain: Uint8Array, seal: () => Uint8Array): Uint8Array {
  const known = recent.get(id);
  if (known && Buffer.compare(known.plain, plain) === 0) return known.sealed;
  const sealed = seal();
  if (recent.size >= 1024) recent.clear();
  if (plain.length <= 4096) recent.set(id, { plain, sealed });
  return sealed;
}

/** The records of a seal and its keyring. Returns the place with that keyring instead of the one above it. */
function* keyRecords(above: Place, rootKey: Uint8Array, world: World): Generator<Entry, Place> {
  const { facts, clock } = world;
  const { store, prefix } = above;
  const keyring = openKeyring(store, rootKey);
  if (keyring === undefined) throw new Error('the keyring does not open with the root key in use');
  const place = { ...above, terms: keyring.terms };
  for (const [name, value] of writeSealRecords(store, world))
    yield prefix !== '' && name === records.config ? encrypt(above, [name, value]) : [prefix + name, value];
  // Reusing the stored nonce makes a restore reproduce the stored bytes.
  const nonce = Uint8Array.fromBase64(store.get(records.keyring) as string).subarray(0, 12);
  yield [
    prefix + records.keyring,
    sealRecord(rootKey, 1, prefix + records.keyring, keyringJson(keyring), nonce),
  ];
  const rootCopy = store.get<string>(keyCopies.rootKey);
  if (rootCopy)
    yield encrypt(place, [facts.openbao ? keyCopies.rootKey : masterKey, Uint8Array.fromBase64(rootCopy)]);
  const copy = store.get<UnsealKeyCopy>(keyCopies.unsealKey);
  if (copy)
    yield encrypt(place, [keyCopies.unsealKey, Uint8Array.fromBase64(copyOf(copy).key)], copyOf(copy).term);
  for (const next of keyring.terms.slice(1)) {
    if (clock.now() < next.installMs + upgradeMs)
      yield encrypt(place, [`core/upgrade/${next.term - 1}`, json(next)], next.term - 1);
  }
  return place;
}

/** The plaintext records of one namespace, except for its keys and its child namespaces. */
function* contents(store: Storage, openbao: boolean): Generator<Entry> {
  const mounts = valuesBelow<Mount>(store, 'core/mounts/');
  yield* mountTables(mounts, openbao);
  yield* auditTables(valuesBelow<AuditDevice>(store, 'core/audit/'));
  const written = ['core/audit/', 'core/mounts/', 'core/namespaces/', 'ns/'];
  for (const { uuid } of mounts.filter(
    ({ type, options }) => type === 'kv' && options?.['version'] === '2',
  )) {
    const folder = `logical/${uuid}/`;
    written.push(folder);
    for (const [name, value] of kv2Records(store.below(folder), uuid))
      yield [`${folder}${uuid}/${name}`, value];
  }
  const ofKeys = [...sealRecordNames, ...Object.values(keyCopies)];
  for (const name of store.keys('')) {
    if (ofKeys.includes(name) || written.some(folder => name.startsWith(folder))) continue;
    const value = store.get(name);
    yield [name, json(name.startsWith('sys/policy/') ? { Raw: (value as StoredPolicy).text } : value)];
  }
}

/** OpenBao has a record for each mount, Vault a compressed one for each table. */
function* mountTables(mounts: readonly Mount[], openbao: boolean): Generator<Entry> {
  const tables = new Map<string, Mount[]>();
  for (const mount of mounts) {
    const table = `core/${mount.local ? 'local-' : ''}${mount.class === 'auth' ? 'auth' : 'mounts'}`;
    const entry = { ...mount, path: mount.path.replace(/^auth\//, ''), backend_aware_uuid: mount.uuid };
    if (openbao) yield [`${table}/${mount.uuid}`, json(entry)];
    else tables.set(table, [...(tables.get(table) ?? []), entry]);
  }
  for (const [table, entries] of tables) yield [table, compressedTable(entries)];
}

function* auditTables(devices: readonly AuditDevice[]): Generator<Entry> {
  for (const local of [false, true]) {
    const entries = devices
      .filter(device => device.local === local)
      .map(({ declared, ...device }) => ({ ...device, table: declared ? 'audit-config' : 'audit' }));
    if (entries.length > 0) yield [local ? 'core/local-audit' : 'core/audit', compressedTable(entries)];
  }
}

function compressedTable(entries: readonly object[]): Buffer {
  const { gzipSync } = process.getBuiltinModule('node:zlib');
  return Buffer.concat([Buffer.from('G'), gzipSync(json({ entries }))]);
}

function valuesBelow<Value extends Json>(store: Storage, prefix: string): Value[] {
  return store.keys(prefix).map(name => store.get(prefix + name) as Value);
}

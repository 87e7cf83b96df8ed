import { VaultError } from '../../core/errors.ts';
import { catchRecordError, unknownLayout } from './errors.ts';
import { decryptRecord } from './keyring.ts';
import type { UnsealedNamespace } from './namespaces.ts';
import { type Fields, gunzip, readJson, readList, readString } from './record-parsers.ts';
import type { SnapshotMount } from './snapshot-types.ts';

export interface StoredMount {
  /** The path, with a trailing slash. */
  readonly path: string;
  readonly info: SnapshotMount;
  /** KV v2 keeps its records in a folder of this name. */
  readonly backendUuid: string;
}

/**
 * Returns the secrets engines or the auth methods, and an error for each of their records that cannot be
 * read.
 */
export async function readMounts(
  { core, prefix, keyring }: UnsealedNamespace,
  table: 'mounts' | 'auth',
): Promise<readonly (StoredMount | VaultError)[]> {
  const tablePattern = new RegExp(`^core/(?:local-)?${table}(?:/|$)`);
  const records = [...core].filter(([name]) => tablePattern.test(name));
  if (records.length === 0 && prefix === '') throw unknownLayout(`core/${table}`, 'is missing');
  const found = records.map(([name, value]) =>
    catchRecordError(async () =>
      parseMounts(prefix + name, await decryptRecord(keyring, prefix + name, value)),
    ),
  );
  return (await Promise.all(found)).flat();
}

/**
 * Returns the secrets engine at a path. An unreadable entry is an error only if no readable entry has that
 * path.
 */
export async function findMount(
  namespace: UnsealedNamespace,
  path: string,
): Promise<StoredMount | undefined> {
  const mounts = await readMounts(namespace, 'mounts');
  const mount =
    mounts.find(one => 'path' in one && one.path === path) ?? mounts.find(one => one instanceof VaultError);
  if (mount instanceof VaultError) throw mount;
  return mount;
}

export function parseMounts(record: string, plain: Uint8Array): StoredMount[] {
  return parseTable(record, plain).map(entry => parseEntry(record, entry));
}

/**
 * Parses a mount record. Vault stores the whole table in one, as the letter G followed by gzip data. OpenBao
 * stores one record for each entry.
 */
export function parseTable(record: string, plain: Uint8Array): Fields[] {
  const json = readJson(record, plain[0] === 0x47 ? gunzip(record, plain.subarray(1)) : plain);
  const entries = Object.hasOwn(json, 'entries') ? readList(record, json['entries'] ?? []) : [json];
  // A table in the root namespace also lists the engines of other namespaces.
  const isOwn = ({ namespace_id: id }: Fields): boolean =>
    !record.startsWith('core/') || !id || id === 'root';
  return entries.filter(isOwn);
}

export function parseEntry(record: string, entry: Fields): StoredMount {
  const text = (name: string, missing?: string): string => readString(record, entry[name] ?? missing);
  const options = Object.entries(entry['options'] ?? {}).map(([name, value]) => [
    name,
    readString(record, value),
  ]);
  return {
    path: text('path'),
    backendUuid: text('backend_aware_uuid', ''),
    info: {
      type: text('type'),
      uuid: text('uuid'),
      accessor: text('accessor', ''),
      description: text('description', ''),
      options: entry['options'] ? Object.fromEntries(options) : null,
      local: entry['local'] === true,
      seal_wrap: entry['seal_wrap'] === true,
    },
  };
}

import type { VaultError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import type { Kv2Config, Kv2Metadata, Kv2VersionInfo, SecretData } from '../../secrets/routes.ts';
import { unknownLayout } from './errors.ts';
import type { StoredMount } from './mounts.ts';
import type { VersionChoice } from './snapshot-types.ts';

/** A secret without its data. Only KV v2 has `metadata`. */
export interface StoredKey {
  readonly path: string;
  readonly metadata?: Kv2Metadata;
}

/** One version of a secret, and the name of the record with its data. */
export interface StoredVersion extends StoredKey {
  readonly record: string;
  readonly version?: Kv2VersionInfo;
  readonly isDeleted?: boolean;
}

export interface StoredData {
  /** The JSON as it was stored, with every digit of its numbers. */
  readonly text: string;
  /** The data as the client would return it. KV v2 can store `null`. */
  readonly data: SecretData | null;
}

/**
 * A KV engine of either version, valid for the lifetime of one record reader. A folder is `''` or ends in a
 * slash.
 */
export interface StoredKv {
  readonly mount: StoredMount;
  find(path: string): Promise<StoredKey | undefined>;
  /** Returns every secret below a folder, at any depth, and an error for each one that cannot be read. */
  findAll(folder: string): Promise<readonly (StoredKey | VaultError)[]>;
  /** Returns the names in a folder, unsorted. */
  list(folder: string): Promise<readonly string[]>;
  /** Returns the version, or why it has no data. */
  choose(key: StoredKey, choice: VersionChoice): StoredVersion | string;
  /** Decrypts and parses the value of the record named `record`. */
  decode(record: string, value: Uint8Array | undefined): Promise<StoredData>;
  /** The settings of the engine, if any were written. */
  config(): Promise<Kv2Config | undefined>;
}

/** The first segment of a path, with its slash if more follow. */
export function childOf(path: string): string {
  return path.slice(0, path.indexOf('/') + 1 || undefined);
}

/** @param doubles - True for KV v2, which stores every digit of a number but returns the nearest double. */
export function parseData(record: string, text: string, doubles: boolean): StoredData {
  let data: unknown;
  try {
    data = parseJson(doubles && /\d{16}|\d[eE]/.test(text) ? JSON.stringify(JSON.parse(text)) : text);
  } catch {
    throw unknownLayout(record, 'is not JSON');
  }
  if (typeof data !== 'object' || Array.isArray(data)) throw unknownLayout(record, 'holds no JSON object');
  return { text, data: data as StoredData['data'] };
}

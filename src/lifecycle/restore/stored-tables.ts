/** Reads the audit and mount tables from the records that a restore collects, so it needs no further pass or permission. */
import { isVaultError, VaultError } from '../../core/errors.ts';
import type { ShareSource } from '../../seal/shares/share-source.ts';
import type { AuditDevice } from '../../sys/routes.ts';
import { catchRecordError, throwFirstError } from '../snapshot-reader/errors.ts';
import { prefixOf } from '../snapshot-reader/index-snapshot.ts';
import { decryptRecord, type Keyring } from '../snapshot-reader/keyring.ts';
import { parseEntry, parseTable, readMounts } from '../snapshot-reader/mounts.ts';
import { openNamespaces } from '../snapshot-reader/namespaces.ts';
import { unlock, unlockWithKey } from '../snapshot-reader/unlock.ts';

type Records = ReadonlyMap<string, Uint8Array>;

export interface StoredDevice extends AuditDevice {
  /** Whether the device comes from the server configuration, and not from the API. */
  readonly isDeclared: boolean;
}

export interface Engine {
  /** The path of the mount, including its namespace. */
  readonly path: string;
  readonly type: string;
  readonly folders: readonly string[];
}

/** Returns where an engine's data and its leases are stored, below the storage prefix of its namespace. */
export function foldersOf(prefix: string, path: string, uuid: string): string[] {
  return [`${prefix}logical/${uuid}/`, `${prefix}sys/expire/id/${path}`];
}

/** A table is `undefined` if it cannot be decrypted or has an unknown format. */
export interface Tables {
  readonly devices?: readonly StoredDevice[] | undefined;
  readonly engines?: readonly Engine[] | undefined;
}

const auditRecords = ['core/audit', 'core/local-audit'];

/** Equal ciphertexts prove equal devices without a key. */
export function mayHaveOtherDevices(snapshot: Records, cluster: Records | undefined): boolean {
  return auditRecords.some(name => {
    const [stored, current] = [snapshot.get(name), cluster?.get(name)];
    return stored !== undefined && (current === undefined || stored.toHex() !== current.toHex());
  });
}

export function isTableRecord(key: string): boolean {
  return /^(?:namespaces\/[^/]+\/)?core\/(?:keyring|hsm|namespaces|(?:local-)?(?:audit|mounts))(?:\/|$)/.test(
    key,
  );
}

/** Returns the keyring of a snapshot with a Shamir seal, unless the keys are missing or do not decrypt it. */
export async function findKeyring(
  core: Records,
  shares: ShareSource | undefined,
  unsealKey: Uint8Array | undefined,
  signal: AbortSignal | undefined,
): Promise<Keyring | undefined> {
  const input = { prefix: '', core, option: 'shares', shares, signal, onEvent: (): void => {} };
  try {
    const keyring = unsealKey && (await unlessUnreadable(() => unlockWithKey(input, unsealKey)));
    return keyring ?? (shares && (await unlessUnreadable(() => unlock(input)))?.keyring);
  } catch (error) {
    // Without `restart`, the shares may be of another generation. With auto-unseal, they are recovery shares.
    if (isVaultError(error, 'SHARES_REJECTED') || isVaultError(error, 'INVALID_INPUT')) return undefined;
    throw error;
  }
}

export async function readTables(
  records: Records | undefined,
  keyring: Keyring | undefined,
): Promise<Tables> {
  if (records === undefined || keyring === undefined) return {};
  return {
    devices: await unlessUnreadable(() => readDevices(records, keyring)),
    engines: await unlessUnreadable(() => readEngines(records, keyring)),
  };
}

async function readDevices(records: Records, keyring: Keyring): Promise<StoredDevice[]> {
  const devices: StoredDevice[] = [];
  for (const name of auditRecords) {
    const record = records.get(name);
    for (const entry of record ? parseTable(name, await decryptRecord(keyring, name, record)) : []) {
      const { path, info } = parseEntry(name, entry);
      devices.push({ ...info, path, isDeclared: entry['table'] === 'audit-config' });
    }
  }
  return devices;
}

/** Leaves out the namespaces that have their own seal. */
async function readEngines(records: Records, rootKeyring: Keyring): Promise<Engine[]> {
  const core = new Map<string, Map<string, Uint8Array>>();
  for (const [key, value] of records) {
    const prefix = prefixOf(key);
    core.set(prefix, (core.get(prefix) ?? new Map()).set(key.slice(prefix.length), value));
  }
  const { all, problem } = await openNamespaces(
    { core },
    { keyring: rootKeyring, wrongShares: [] },
    { shares: new Map(), signal: undefined, onEvent: (): void => {} },
  );
  if (problem !== undefined) throw problem;
  const engines: Engine[] = [];
  for (const { keyring, ...namespace } of all.values()) {
    const mounts = keyring ? throwFirstError(await readMounts({ ...namespace, keyring }, 'mounts')) : [];
    for (const { path, info } of mounts)
      engines.push({
        path: namespace.path + path,
        type: info.type,
        folders: foldersOf(namespace.prefix, path, info.uuid),
      });
  }
  return engines;
}

/** The records are not a public format, so one that cannot be read must not prevent a restore. */
async function unlessUnreadable<Value>(read: () => Promise<Value>): Promise<Value | undefined> {
  const result = await catchRecordError(read);
  return result instanceof VaultError ? undefined : result;
}

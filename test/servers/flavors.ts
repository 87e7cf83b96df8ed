import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export type FlavorId = 'openbao-2.7.2' | 'openbao-2.6.2' | 'vault-1.21.0' | 'vault-2.0.1';
export type StorageKind = 'raft' | 'inmem' | 'file';

/** One product at one version. Every test target that is a real server is one of these. */
export interface Flavor {
  readonly id: FlavorId;
  readonly product: 'openbao' | 'vault';
  readonly version: string;
  /** Where the binary comes from. */
  readonly source: 'wheel' | 'go' | 'conda';
  /** What `<binary> version` must print somewhere, so that a wrong binary is never tested. */
  readonly proof: string;
  /** What it can store in. `inmem` is ready in a fifth of a second, where raft takes two. */
  readonly storages: readonly StorageKind[];
}

export const flavors: Readonly<Record<FlavorId, Flavor>> = {
  'openbao-2.7.2': {
    id: 'openbao-2.7.2',
    product: 'openbao',
    version: '2.7.2',
    source: 'wheel',
    proof: '9e0a0d3c3504a0a00b45e61355afac5e35c78379',
    storages: ['raft', 'inmem'],
  },
  'openbao-2.6.2': {
    id: 'openbao-2.6.2',
    product: 'openbao',
    version: '2.6.2',
    source: 'wheel',
    proof: 'dd9c19c37a878cf4a81b18efb8d6f0599c7da923',
    storages: ['raft', 'inmem', 'file'],
  },
  'vault-1.21.0': {
    id: 'vault-1.21.0',
    product: 'vault',
    version: '1.21.0',
    source: 'go',
    proof: 'Vault v1.21.0',
    // The minimal build has no file storage.
    storages: ['raft', 'inmem'],
  },
  'vault-2.0.1': {
    id: 'vault-2.0.1',
    product: 'vault',
    version: '2.0.1',
    source: 'conda',
    proof: 'Vault v2.0.1',
    storages: ['raft', 'inmem', 'file'],
  },
};

/** The servers that every change is tested on, and that the fake imitates. */
export const flavorIds: readonly FlavorId[] = ['openbao-2.7.2', 'openbao-2.6.2', 'vault-1.21.0'];

/** With those that run only when they are named, as the release workflow does. */
export const knownFlavorIds = Object.keys(flavors) as readonly FlavorId[];

/** Where `npm run servers` puts what it gets; git does not see it. */
export const serversFolder: string = fileURLToPath(new URL('../../.servers/', import.meta.url));

export function serverBinary(id: FlavorId): string {
  const name = flavors[id].product === 'openbao' ? 'bao' : 'vault';
  return join(serversFolder, id, process.platform === 'win32' ? `${name}.exe` : name);
}

/** Where the last attempt to get this server wrote why it failed. */
export function failureNote(id: FlavorId): string {
  return join(serversFolder, `${id}.failed.txt`);
}

export type Availability =
  | { readonly ok: true; readonly path: string }
  | { readonly ok: false; readonly reason: string };

/** Tells whether this server is here, and when not, why, in words for the end of a test run. */
export function serverAvailable(id: FlavorId): Availability {
  const path = serverBinary(id);
  if (existsSync(path)) return { ok: true, path };
  const note = failureNote(id);
  if (existsSync(note)) return { ok: false, reason: readFileSync(note, 'utf8').trim() };
  return { ok: false, reason: `not installed; npm run servers -- ${id} installs it` };
}

/**
 * Reads which servers this run is for: `VAULT_LIFECYCLE_SERVERS`, ids with commas between them, or `all` for
 * {@link flavorIds}. Without it, the newest OpenBao alone.
 */
export function selectedFlavors(
  choice: string | undefined = process.env['VAULT_LIFECYCLE_SERVERS'],
): readonly FlavorId[] {
  if (choice === undefined || choice.trim() === '') return ['openbao-2.7.2'];
  if (choice.trim() === 'all') return flavorIds;
  return choice.split(',').map(name => flavorIdOf(name.trim()));
}

export function flavorIdOf(name: string): FlavorId {
  const id = knownFlavorIds.find(known => known === name);
  if (id === undefined)
    throw new Error(`no server is called '${name}'; there are: ${knownFlavorIds.join(', ')}`);
  return id;
}

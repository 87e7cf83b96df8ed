import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

type OpenBaoVersion = '2.7.2' | '2.7.1' | '2.7.0' | '2.6.2' | '2.6.1';
type VaultVersion = '2.0.1' | '1.21.4' | '1.21.3' | '1.21.2' | '1.21.0' | '1.19.0';
export type FlavorId = `openbao-${OpenBaoVersion}` | `vault-${VaultVersion}`;
export type StorageKind = 'raft' | 'inmem' | 'file' | 'consul';

/** One product at one version. Every test target that is a real server is one of these. */
export interface Flavor {
  readonly id: FlavorId;
  readonly product: 'openbao' | 'vault';
  readonly version: string;
  /** Where the binary comes from. */
  readonly source: 'wheel' | 'go' | 'conda';
  /** Text that `<binary> version` must print, so that a wrong binary is never tested. */
  readonly proof: string;
  /** The supported storage backends. `inmem` is ready in a fifth of a second, and raft in two seconds. */
  readonly storages: readonly StorageKind[];
}

export const flavors: Readonly<Record<FlavorId, Flavor>> = {
  'openbao-2.7.2': openbao('2.7.2', '9e0a0d3c3504a0a00b45e61355afac5e35c78379'),
  'openbao-2.7.1': openbao('2.7.1', 'a5db72cef75c24b920ade02065b18dd8eb666bac'),
  'openbao-2.7.0': openbao('2.7.0', 'ca305a02daa68b203325daa1b25c18d7a252d4b3'),
  'openbao-2.6.2': openbao('2.6.2', 'dd9c19c37a878cf4a81b18efb8d6f0599c7da923'),
  'openbao-2.6.1': openbao('2.6.1', 'ba7ad8861d0578cd4da4f7b9e5a6756d30484f8f'),
  'vault-2.0.1': vault('2.0.1'),
  'vault-1.21.4': vault('1.21.4'),
  'vault-1.21.3': vault('1.21.3'),
  'vault-1.21.2': vault('1.21.2'),
  // The minimal build has no file storage.
  'vault-1.21.0': { ...vault('1.21.0'), source: 'go', storages: ['raft', 'inmem'] },
  'vault-1.19.0': vault('1.19.0'),
};

function openbao(version: OpenBaoVersion, commit: string): Flavor {
  const storages: StorageKind[] = version.startsWith('2.6.') ? ['raft', 'inmem', 'file'] : ['raft', 'inmem'];
  return { id: `openbao-${version}`, product: 'openbao', version, source: 'wheel', proof: commit, storages };
}

function vault(version: VaultVersion): Flavor {
  return {
    id: `vault-${version}`,
    product: 'vault',
    version,
    source: 'conda',
    proof: `Vault v${version}`,
    storages: ['raft', 'inmem', 'file', 'consul'],
  };
}

/** The servers that `.ci/run` and `.ci/nightly` test on. */
export const flavorIds: readonly FlavorId[] = [
  'openbao-2.7.2',
  'openbao-2.6.2',
  'vault-2.0.1',
  'vault-1.21.4',
];

/** The servers that the fake and the table of operations were recorded from. */
export const recordedFlavorIds: readonly FlavorId[] = ['openbao-2.7.2', 'openbao-2.6.2', 'vault-1.21.0'];

/** All servers, including those that run only when they are named, as in the workflow `servers.yml`. */
export const knownFlavorIds = Object.keys(flavors) as readonly FlavorId[];

/** The folder that `npm run servers` installs into. Git ignores it. */
export const serversFolder: string = fileURLToPath(new URL('../../.servers/', import.meta.url));

export function serverBinary(id: FlavorId): string {
  const name = flavors[id].product === 'openbao' ? 'bao' : 'vault';
  return join(serversFolder, id, process.platform === 'win32' ? `${name}.exe` : name);
}

/** Returns the path of the file that records why the last installation of this server failed. */
export function failureNote(id: FlavorId): string {
  return join(serversFolder, `${id}.failed.txt`);
}

export type Availability =
  { readonly ok: true; readonly path: string } | { readonly ok: false; readonly reason: string };

/** Returns whether this server is installed and, if not, a reason for the summary of a test run. */
export function serverAvailable(id: FlavorId): Availability {
  const path = serverBinary(id);
  if (existsSync(path)) return { ok: true, path };
  const note = failureNote(id);
  if (existsSync(note)) return { ok: false, reason: readFileSync(note, 'utf8').trim() };
  return { ok: false, reason: `not installed; npm run servers -- ${id} installs it` };
}

/**
 * Returns the servers of this run from `VAULT_LIFECYCLE_SERVERS`: comma-separated IDs, or `all` for {@link
 * flavorIds}. The default is the newest OpenBao.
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

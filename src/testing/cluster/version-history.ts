import type { Storage } from '../storage/storage.ts';
import type { Facts } from '../wire/flavor.ts';
import type { JsonObject } from '../wire/json.ts';

/** A version that has been active. */
export type Installed = { readonly version: string; readonly date: string; readonly atMs: number };

/** The history is a field of the cluster's record. */
const key = 'core/cluster/local/info';

/** The versions that have been active on this data, oldest first. */
export function versionHistory(store: Storage): readonly Installed[] {
  return store.get<{ readonly versions?: readonly Installed[] }>(key)?.versions ?? [];
}

export function hasBeenActive(store: Storage, version: string): boolean {
  return versionHistory(store).some(installed => installed.version === version);
}

export function addVersion(store: Storage, { version, date }: Facts, atMs: number): void {
  const versions = [...versionHistory(store), { version, date, atMs }];
  store.put(key, { ...store.get<JsonObject>(key), versions });
}

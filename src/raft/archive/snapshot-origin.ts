/** Which servers wrote a snapshot, as the names of its records tell. */
export interface SnapshotOrigin {
  product: 'openbao' | 'vault' | undefined;
  /** Every version that has led the cluster, in no order of time. */
  readonly versions: string[];
}

const versionsPrefix = 'core/versions/';

/** Adds what the name of one record tells to `origin`. */
export function noteOrigin(origin: SnapshotOrigin, key: string): void {
  if (key === 'core/root-key') origin.product = 'openbao';
  else if (key === 'core/master') origin.product = 'vault';
  else if (key.startsWith(versionsPrefix) && origin.versions.length < 1000)
    origin.versions.push(key.slice(versionsPrefix.length));
}

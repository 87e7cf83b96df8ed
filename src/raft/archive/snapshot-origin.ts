/** The servers that wrote a snapshot, as identified by its storage keys. */
export interface SnapshotOrigin {
  product: 'openbao' | 'vault' | undefined;
  /** Every version that has been the leader of the cluster. They are not in chronological order. */
  readonly versions: string[];
}

const versionsPrefix = 'core/versions/';

/** Updates `origin` with what one storage key reveals. */
export function noteOrigin(origin: SnapshotOrigin, key: string): void {
  if (key === 'core/root-key') origin.product = 'openbao';
  else if (key === 'core/master') origin.product = 'vault';
  else if (key.startsWith(versionsPrefix) && origin.versions.length < 1000)
    origin.versions.push(key.slice(versionsPrefix.length));
}

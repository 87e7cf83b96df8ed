export interface RaftTlsKey {
  readonly id: string;
  /** The rotation counter. */
  readonly term: number;
}

export interface StoredRaftTlsKey extends RaftTlsKey {
  /** It is a stored date, so it is not in milliseconds, which `rewindTimers` would shift. */
  readonly createdSeconds: number;
  /** The term of the keyring that encrypts the record. Its bytes stay the same until the next rotation. */
  readonly keyringTerm: number;
}

/** A hash algorithm as requests name it. `none`: no hash. */
export interface HashAlgorithm {
  readonly name: string;
  /** The name in node:crypto. Empty for `none`. */
  readonly digest: string;
  readonly bytes: number;
  /** What precedes the hash in a PKCS #1 v1.5 signature, in hex. */
  readonly prefix: string;
}

const nist = (name: string, digest: string, oid: string, bytes: number): HashAlgorithm => ({
  name,
  digest,
  bytes,
  prefix: `30${Uint8Array.of(17 + bytes).toHex()}300d06096086480165030402${oid}050004${Uint8Array.of(bytes).toHex()}`,
});

const algorithms: readonly HashAlgorithm[] = [
  { name: 'none', digest: '', bytes: 0, prefix: '' },
  { name: 'sha1', digest: 'sha1', bytes: 20, prefix: '3021300906052b0e03021a05000414' },
  nist('sha2-224', 'sha224', '04', 28),
  nist('sha2-256', 'sha256', '01', 32),
  nist('sha2-384', 'sha384', '02', 48),
  nist('sha2-512', 'sha512', '03', 64),
  nist('sha3-224', 'sha3-224', '07', 28),
  nist('sha3-256', 'sha3-256', '08', 32),
  nist('sha3-384', 'sha3-384', '09', 48),
  nist('sha3-512', 'sha3-512', '0a', 64),
];

const byName = new Map(algorithms.map(algorithm => [algorithm.name, algorithm]));

export function hashAlgorithm(name: string): HashAlgorithm | undefined {
  return byName.get(name);
}

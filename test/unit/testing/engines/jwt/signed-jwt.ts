import { constants, createHmac, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';

export interface KeyPair {
  readonly pem: string;
  readonly key: KeyObject;
}

function pairOf({ publicKey, privateKey }: { publicKey: KeyObject; privateKey: KeyObject }): KeyPair {
  return { pem: publicKey.export({ type: 'spki', format: 'pem' }).toString(), key: privateKey };
}

/** Generated for each test run. */
export const keys: Readonly<Record<'rsa' | 'otherRsa' | 'p256' | 'p384' | 'p521' | 'ed', KeyPair>> = {
  rsa: pairOf(generateKeyPairSync('rsa', { modulusLength: 2048 })),
  otherRsa: pairOf(generateKeyPairSync('rsa', { modulusLength: 2048 })),
  p256: pairOf(generateKeyPairSync('ec', { namedCurve: 'P-256' })),
  p384: pairOf(generateKeyPairSync('ec', { namedCurve: 'P-384' })),
  p521: pairOf(generateKeyPairSync('ec', { namedCurve: 'P-521' })),
  ed: pairOf(generateKeyPairSync('ed25519')),
};

/** Returns a compact JWT that is signed with this algorithm. */
export function signedJwt(algorithm: string, { key, pem }: KeyPair, claims: object): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const text = `${part({ alg: algorithm, typ: 'JWT' })}.${part(claims)}`;
  const bytes = Buffer.from(text);
  const hash = `sha${algorithm.slice(2)}`;
  const signers: Record<string, () => Buffer> = {
    RS: () => sign(hash, bytes, key),
    PS: () => sign(hash, bytes, { key, padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: 32 }),
    ES: () => sign(hash, bytes, { key, dsaEncoding: 'ieee-p1363' }),
    Ed: () => sign(null, bytes, key),
    // A careless verifier accepts these: the public key as a shared secret, and no signature at all.
    HS: () => createHmac(hash, pem).update(text).digest(),
    no: () => Buffer.alloc(0),
  };
  return `${text}.${(signers[algorithm.slice(0, 2)]?.() ?? Buffer.alloc(0)).toString('base64url')}`;
}

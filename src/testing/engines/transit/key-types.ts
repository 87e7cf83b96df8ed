import type { CurveName } from '../../engine-parts/ecdsa.ts';
import { type FakeFlavor, vaultFlavors } from '../../wire/flavor.ts';

/** How a type encrypts: with associated data, with RSA, or not at all. */
export type AeadName = 'aes-128-gcm' | 'aes-256-gcm' | 'chacha20-poly1305' | 'xchacha20-poly1305';

export type KeyTypeName =
  | 'aes128-gcm96'
  | 'aes256-gcm96'
  | 'chacha20-poly1305'
  | 'xchacha20-poly1305'
  | 'ed25519'
  | 'ecdsa-p256'
  | 'ecdsa-p384'
  | 'ecdsa-p521'
  | 'rsa-2048'
  | 'rsa-3072'
  | 'rsa-4096'
  | 'hmac';

export interface KeyTypeFacts {
  readonly encryption: boolean;
  readonly signing: boolean;
  readonly derivation: boolean;
  readonly aead?: AeadName;
  /** The bytes of a symmetric key. */
  readonly keyBytes?: number;
  readonly rsaBits?: number;
  /** The name of the curve in a key's read response, and in JWKs. */
  readonly curve?: CurveName;
  /** The number in a backup. */
  readonly code: { readonly openbao: number; readonly vault: number };
}

const cipher = { encryption: true, signing: false, derivation: true } as const;
const signer = { encryption: false, signing: true, derivation: false } as const;
const rsa = { encryption: true, signing: true, derivation: false } as const;
const same = (code: number): KeyTypeFacts['code'] => ({ openbao: code, vault: code });

const types: Readonly<Record<KeyTypeName, KeyTypeFacts>> = {
  'aes256-gcm96': { ...cipher, aead: 'aes-256-gcm', keyBytes: 32, code: same(0) },
  'ecdsa-p256': { ...signer, curve: 'P-256', code: same(1) },
  ed25519: { ...signer, derivation: true, code: same(2) },
  'rsa-2048': { ...rsa, rsaBits: 2048, code: same(3) },
  'rsa-4096': { ...rsa, rsaBits: 4096, code: same(4) },
  'chacha20-poly1305': { ...cipher, aead: 'chacha20-poly1305', keyBytes: 32, code: same(5) },
  'ecdsa-p384': { ...signer, curve: 'P-384', code: same(6) },
  'ecdsa-p521': { ...signer, curve: 'P-521', code: same(7) },
  'aes128-gcm96': { ...cipher, aead: 'aes-128-gcm', keyBytes: 16, code: same(8) },
  'rsa-3072': { ...rsa, rsaBits: 3072, code: same(9) },
  hmac: { encryption: false, signing: false, derivation: false, code: { openbao: 10, vault: 11 } },
  'xchacha20-poly1305': {
    ...cipher,
    aead: 'xchacha20-poly1305',
    keyBytes: 32,
    code: { openbao: 11, vault: -1 },
  },
};

export function keyType(name: KeyTypeName): KeyTypeFacts {
  return types[name];
}

/** Whether a flavor supports keys of this type. */
export function isKeyType(name: string, flavor: FakeFlavor): name is KeyTypeName {
  return Object.hasOwn(types, name) && !(name === 'xchacha20-poly1305' && vaultFlavors.includes(flavor));
}

/** The type for a number in a backup. */
export function keyTypeOfCode(code: number, product: 'openbao' | 'vault'): KeyTypeName | undefined {
  return (Object.keys(types) as KeyTypeName[]).find(name => types[name].code[product] === code);
}

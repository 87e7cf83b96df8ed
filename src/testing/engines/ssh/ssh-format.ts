import { type KeyObject, sign } from 'node:crypto';
import type { JsonObject } from '../../wire/json.ts';

// Keys and certificates as bytes: RFC 4251, and PROTOCOL.certkeys of OpenSSH.

export interface CertificateContent {
  readonly publicKey: Buffer;
  readonly nonce: Uint8Array;
  /** Eight bytes. */
  readonly serial: Uint8Array;
  readonly type: 'user' | 'host';
  readonly keyId: string;
  readonly principals: readonly string[];
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly criticalOptions: JsonObject;
  readonly extensions: JsonObject;
}

function unsigned(value: number, bytes: 4 | 8): Buffer {
  return Buffer.from(
    Math.floor(value)
      .toString(16)
      .padStart(bytes * 2, '0'),
    'hex',
  );
}

/** Each value with its length before it. */
function strings(...values: readonly (string | Uint8Array)[]): Buffer {
  return Buffer.concat(values.flatMap(value => [unsigned(Buffer.byteLength(value), 4), Buffer.from(value)]));
}

/** A positive number in its shortest form with a sign bit. */
function mpint(bytes: Buffer): Buffer {
  const digits = bytes.subarray(bytes.findIndex(byte => byte !== 0));
  return digits.readUInt8(0) < 0x80 ? digits : Buffer.concat([Buffer.from([0]), digits]);
}

function pairs(values: JsonObject): Buffer {
  return strings(
    ...Object.keys(values)
      .sort()
      .flatMap(name => [name, values[name] === '' ? '' : strings(String(values[name]))]),
  );
}

/** The name with which a key or a certificate begins. */
export function typeOf(blob: Buffer): string {
  return blob.length < 4 ? '' : blob.toString('latin1', 4, 4 + blob.readUInt32BE(0));
}

/** The line of a `.pub` file. */
export function lineOf(blob: Buffer): string {
  return `${typeOf(blob)} ${blob.toString('base64')}\n`;
}

export function publicKeyOf(key: KeyObject): Buffer {
  const { kty, crv = '', n, e, x, y } = key.export({ format: 'jwk' });
  const bytes = (text = ''): Buffer => Buffer.from(text, 'base64url');
  if (kty === 'RSA') return strings('ssh-rsa', mpint(bytes(e)), mpint(bytes(n)));
  if (kty === 'OKP') return strings('ssh-ed25519', bytes(x));
  const curve = crv.replace('P-', 'nistp');
  return strings(`ecdsa-sha2-${curve}`, curve, Buffer.concat([Buffer.from([4]), bytes(x), bytes(y)]));
}

const hashes: Readonly<Record<string, string>> = {
  'ssh-rsa': 'sha1',
  'rsa-sha2-256': 'sha256',
  'rsa-sha2-512': 'sha512',
  'ecdsa-sha2-nistp256': 'sha256',
  'ecdsa-sha2-nistp384': 'sha384',
  'ecdsa-sha2-nistp521': 'sha512',
};

function signatureOf(key: KeyObject, rsaAlgorithm: string, content: Buffer): Buffer {
  const algorithm = key.asymmetricKeyType === 'rsa' ? rsaAlgorithm : typeOf(publicKeyOf(key));
  const bytes = sign(hashes[algorithm], content, { key, dsaEncoding: 'ieee-p1363' });
  if (key.asymmetricKeyType !== 'ec') return strings(algorithm, bytes);
  const half = bytes.length / 2;
  return strings(algorithm, strings(mpint(bytes.subarray(0, half)), mpint(bytes.subarray(half))));
}

export function writeCertificate(
  authority: KeyObject,
  rsaAlgorithm: string,
  content: CertificateContent,
): string {
  const type = typeOf(content.publicKey);
  const signed = Buffer.concat([
    strings(`${type.replace('@openssh.com', '')}-cert-v01@openssh.com`, content.nonce),
    content.publicKey.subarray(4 + type.length),
    content.serial,
    unsigned(content.type === 'user' ? 1 : 2, 4),
    strings(content.keyId, strings(...content.principals)),
    unsigned(content.notBeforeMs / 1000, 8),
    unsigned(content.notAfterMs / 1000, 8),
    strings(pairs(content.criticalOptions), pairs(content.extensions), '', publicKeyOf(authority)),
  ]);
  return lineOf(Buffer.concat([signed, strings(signatureOf(authority, rsaAlgorithm, signed))]));
}

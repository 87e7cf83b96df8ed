import { createPrivateKey, createPublicKey, type KeyObject, sign } from 'node:crypto';
import { childAt, contentOf, der, integer, objectId, sequence, time } from './der.ts';
import {
  authorityKeyId,
  extensionRequestId,
  findExtension,
  subjectKeyId,
  subjectKeyIdId,
} from './extensions.ts';
import { fromPem, toPem } from './pem.ts';

export interface Signer {
  readonly name: Buffer;
  readonly key: KeyObject;
  readonly keyId?: Buffer | undefined;
}

export interface CertificateContent {
  /** Random bytes. The first is changed so that the number is positive and keeps its length. */
  readonly serial: Uint8Array;
  readonly subject: Buffer;
  readonly publicKey: KeyObject;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  readonly extensions: readonly Buffer[];
}

/** The signer behind an authority's certificate and key. */
export function signerOf(certificatePem: string, keyPem: string): Signer {
  const content = childAt(fromPem(certificatePem), 0);
  const id = findExtension(childAt(content, -1, 0), subjectKeyIdId);
  return { name: childAt(content, 5), key: createPrivateKey(keyPem), keyId: id && contentOf(id) };
}

export function writeCertificate(signer: Signer, content: CertificateContent): string {
  const [first = 0, ...rest] = content.serial;
  return signed('CERTIFICATE', signer.key, [
    der(0xa0, integer(2)),
    integer((first & 0x3f) | 0x40, ...rest),
    algorithmOf(signer.key).identifier,
    signer.name,
    sequence(time(content.notBeforeMs), time(content.notAfterMs)),
    content.subject,
    content.publicKey.export({ type: 'spki', format: 'der' }),
    der(
      0xa3,
      sequence(...content.extensions, ...subjectKeyId(content.publicKey), ...authorityKeyId(signer.keyId)),
    ),
  ]);
}

/** A revocation list that is valid for three days, the default of the servers. */
export function writeCrl(
  signer: Signer,
  nowMs: number,
  revoked: readonly { readonly pem: string; readonly atMs: number }[],
): string {
  const entries = revoked.map(({ pem, atMs }) => sequence(childAt(fromPem(pem), 0, 1), time(atMs)));
  return signed('X509 CRL', signer.key, [
    integer(1),
    algorithmOf(signer.key).identifier,
    signer.name,
    time(nowMs),
    time(nowMs + 72 * 3_600_000),
    ...(entries.length === 0 ? [] : [sequence(...entries)]),
    ...authorityKeyId(signer.keyId).map(id => der(0xa0, sequence(id))),
  ]);
}

export function writeSigningRequest({ name, key }: Signer, extensions: readonly Buffer[]): string {
  const attributes =
    extensions.length === 0
      ? []
      : [sequence(objectId(extensionRequestId), der(0x31, sequence(...extensions)))];
  const publicKey = createPublicKey(key).export({ type: 'spki', format: 'der' });
  return signed('CERTIFICATE REQUEST', key, [integer(0), name, publicKey, der(0xa0, ...attributes)]);
}

interface Algorithm {
  /** As servers spell it. */
  readonly name: string;
  readonly hash: string | null;
  readonly identifier: Buffer;
}

/** The default of servers for a key: the size of an ECDSA hash follows the curve. */
function algorithmOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): Algorithm {
  if (asymmetricKeyType === 'rsa') {
    const identifier = sequence(objectId('2a864886f70d01010b'), der(0x05));
    return { name: 'SHA256WithRSA', hash: 'sha256', identifier };
  }
  if (asymmetricKeyType !== 'ec')
    return { name: 'Ed25519', hash: null, identifier: sequence(objectId('2b6570')) };
  const curve = asymmetricKeyDetails?.namedCurve;
  const [bits, id] = curve === 'secp521r1' ? [512, '04'] : curve === 'secp384r1' ? [384, '03'] : [256, '02'];
  return {
    name: `ECDSAWithSHA${bits}`,
    hash: `sha${bits}`,
    identifier: sequence(objectId(`2a8648ce3d0403${id}`)),
  };
}

export function algorithmName(key: KeyObject): string {
  return algorithmOf(key).name;
}

function signed(label: string, key: KeyObject, parts: readonly Buffer[]): string {
  const content = sequence(...parts);
  const { hash, identifier } = algorithmOf(key);
  const signature = sign(hash, content, key);
  return toPem(label, sequence(content, identifier, der(0x03, Buffer.from([0]), signature)));
}

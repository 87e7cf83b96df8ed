import { constants, generateKeyPairSync, type KeyObject, sign } from 'node:crypto';
import { der, integer, objectId, sequence } from '../../src/testing/x509/der.ts';
import { toPem } from '../../src/testing/x509/pem.ts';

// CSRs are assembled here because OpenSSL does not write the malformed ones.

type Algorithm =
  | `ecdsa-sha${1 | 224 | 256 | 384 | 512}`
  | `rsa-${'md5' | `sha${1 | 256 | 384 | 512}` | 'pss' | 'pss-long-salt'}`
  | 'ed25519'
  | 'ed448';

export interface CsrParts {
  readonly subject?: readonly Buffer[];
  readonly sans?: readonly Buffer[];
  readonly extensions?: readonly Buffer[];
  readonly keys?: Record<'publicKey' | 'privateKey', KeyObject>;
  readonly algorithm?: Algorithm;
  readonly hasWrongSignature?: boolean;
}

const sha256 = sequence(objectId('608648016503040201'), der(0x05));
const pkcs1 = (last: string, parameters = der(0x05)): Buffer =>
  sequence(objectId(`2a864886f70d0101${last}`), parameters);
const pss = (saltLength: number) => ({
  hash: 'sha256',
  id: pkcs1(
    '0a',
    sequence(der(0xa0, sha256), der(0xa1, pkcs1('08', sha256)), der(0xa2, integer(saltLength))),
  ),
  padding: constants.RSA_PKCS1_PSS_PADDING,
  saltLength,
});

const algorithms = {
  'ecdsa-sha1': { hash: 'sha1', id: sequence(objectId('2a8648ce3d0401')) },
  'ecdsa-sha224': { hash: 'sha224', id: sequence(objectId('2a8648ce3d040301')) },
  'ecdsa-sha256': { hash: 'sha256', id: sequence(objectId('2a8648ce3d040302')) },
  'ecdsa-sha384': { hash: 'sha384', id: sequence(objectId('2a8648ce3d040303')) },
  'ecdsa-sha512': { hash: 'sha512', id: sequence(objectId('2a8648ce3d040304')) },
  'rsa-md5': { hash: 'md5', id: pkcs1('04') },
  'rsa-sha1': { hash: 'sha1', id: pkcs1('05') },
  'rsa-sha256': { hash: 'sha256', id: pkcs1('0b') },
  'rsa-sha384': { hash: 'sha384', id: pkcs1('0c') },
  'rsa-sha512': { hash: 'sha512', id: pkcs1('0d') },
  'rsa-pss': pss(32),
  'rsa-pss-long-salt': pss(64),
  ed25519: { hash: null, id: sequence(objectId('2b6570')) },
  ed448: { hash: null, id: sequence(objectId('2b6571')) },
};

export const text = (tag: number, value: string): Buffer => der(tag, Buffer.from(value));
export const attribute = (id: string, value: Buffer): Buffer => der(0x31, sequence(objectId(id), value));
export const commonName = (name: string): Buffer => attribute('550403', text(0x0c, name));
export const extension = (id: string, value: Buffer): Buffer => sequence(objectId(id), der(0x04, value));

export function signingRequest({
  subject = [commonName('shop.example.com')],
  sans,
  extensions = [],
  keys = generateKeyPairSync('ec', { namedCurve: 'P-256' }),
  algorithm = 'ecdsa-sha256',
  hasWrongSignature,
}: CsrParts): string {
  const requested = sequence(...(sans ? [extension('551d11', sequence(...sans))] : []), ...extensions);
  const content = sequence(
    integer(0),
    sequence(...subject),
    keys.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa0, sequence(objectId('2a864886f70d01090e'), der(0x31, requested))),
  );
  const { hash, id, ...padding } = algorithms[algorithm];
  const signature = sign(hash, hasWrongSignature ? id : content, { key: keys.privateKey, ...padding });
  return toPem('CERTIFICATE REQUEST', sequence(content, id, der(0x03, Buffer.from([0]), signature)));
}

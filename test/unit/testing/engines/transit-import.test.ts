// @module-tag heavy

import {
  constants,
  createCipheriv,
  generateKeyPairSync,
  type KeyObject,
  publicEncrypt,
  randomBytes,
  verify,
} from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { FakeFlavor } from '../../../../src/testing/wire/flavor.ts';
import { TestServer } from './test-server.ts';

/** Wraps a key as a client does: with AES-KWP under an ephemeral key, which is encrypted with RSA-OAEP. */
function wrap(wrappingKey: string, key: Uint8Array, oaepHash = 'sha256'): string {
  const own = randomBytes(32);
  const cipher = createCipheriv('id-aes256-wrap-pad', own, Buffer.from('a65959a6', 'hex'));
  const wrapped = Buffer.concat([cipher.update(key), cipher.final()]);
  const padding = constants.RSA_PKCS1_OAEP_PADDING;
  return Buffer.concat([publicEncrypt({ key: wrappingKey, padding, oaepHash }, own), wrapped]).toString(
    'base64',
  );
}

const pkcs8 = (key: KeyObject): Buffer => key.export({ type: 'pkcs8', format: 'der' });
const hello = Buffer.from('hello').toString('base64');
const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

// Each text and status was seen on the server of the flavour, 2026-11-25.
describe.each(flavors)('a transit key import on a fake %s', flavor => {
  const server = new TestServer(flavor);
  const send = (what: string, body: unknown = undefined): readonly [number, unknown] => {
    const [method = '', path = ''] = what.split(' ');
    return server.request(method, path, { token: server.rootToken, body });
  };
  const data = (what: string, body: unknown = undefined): Readonly<Record<string, unknown>> => {
    const [status, response] = send(what, body);
    expect([what, status]).toEqual([what, 200]);
    return (response as { readonly data: Readonly<Record<string, unknown>> }).data;
  };
  const errorBody = (text: string) => ({ errors: [`1 error occurred:\n\t* ${text}\n\n`] });
  send('POST sys/mounts/transit', { type: 'transit' });
  const wrappingKey = String(data('GET transit/wrapping_key')['public_key']);

  it.each(['sha1', 'sha224', 'sha256', 'sha384', 'sha512'])(
    'unwraps a key that was wrapped with OAEP and %s',
    hash => {
      const key = randomBytes(32);
      const body = { ciphertext: wrap(wrappingKey, key, hash), hash_function: hash.toUpperCase() };
      expect(send(`POST transit/keys/${hash}/import`, { ...body, exportable: true })).toEqual([204, '']);
      const { keys } = data(`GET transit/export/encryption-key/${hash}`);
      expect(keys).toEqual({ 1: key.toString('base64') });
      expect(data(`GET transit/keys/${hash}`)).toMatchObject({
        imported_key: true,
        imported_key_allow_rotation: false,
      });
    },
  );

  it('creates an ECDSA key whose signatures the original public key verifies', () => {
    const pair = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const ciphertext = wrap(wrappingKey, pkcs8(pair.privateKey));
    expect(send('POST transit/keys/ec/import', { type: 'ecdsa-p256', ciphertext })).toEqual([204, '']);
    const { signature } = data('POST transit/sign/ec', { input: hello });
    const bytes = Buffer.from(String(signature).slice('vault:v1:'.length), 'base64');
    expect(verify('sha256', Buffer.from('hello'), pair.publicKey, bytes)).toBe(true);
  });

  it.each([
    ['rsa-2048', generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey],
    ['ecdsa-p384', generateKeyPairSync('ec', { namedCurve: 'P-384' }).privateKey],
    ['ed25519', generateKeyPairSync('ed25519').privateKey],
  ])('accepts a key of type %s', (type, key) => {
    const ciphertext = wrap(wrappingKey, pkcs8(key));
    expect(send(`POST transit/keys/${type}/import`, { type, ciphertext })).toEqual([204, '']);
    const { signature } = data(`POST transit/sign/${type}`, { input: hello });
    expect(data(`POST transit/verify/${type}`, { input: hello, signature })).toEqual({ valid: true });
  });

  it('rejects a key whose algorithm, size or curve does not match the type parameter', () => {
    const rsa = pkcs8(generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey);
    const ec = pkcs8(generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey);
    const cases: readonly (readonly [type: string, key: Uint8Array, text: string])[] = [
      ['aes256-gcm96', randomBytes(16), 'invalid key size 16 bytes for key type aes256-gcm96'],
      ['aes128-gcm96', randomBytes(32), 'invalid key size 32 bytes for key type aes128-gcm96'],
      ['hmac', randomBytes(16), 'invalid key size 16 bytes for key type hmac'],
      ['hmac', randomBytes(600), 'invalid key size 600 bytes for key type hmac'],
      ['rsa-2048', ec, 'invalid key type: expected rsa-2048, got *ecdsa.PrivateKey'],
      ['ed25519', rsa, 'invalid key type: expected ed25519, got *rsa.PrivateKey'],
      ['rsa-3072', rsa, 'invalid key size: expected 384 bytes, got 256 bytes'],
      ['ecdsa-p384', ec, 'invalid curve: expected P-384, got P-256'],
    ];
    for (const [type, key, text] of cases) {
      const ciphertext = wrap(wrappingKey, key);
      const response = send('POST transit/keys/never/import', { type, ciphertext });
      expect(response).toEqual([500, errorBody(`error importing key: ${text}`)]);
    }
    expect(send('GET transit/keys/never')).toEqual([404, { errors: [] }]);
  });

  it('rejects a ciphertext that uses another hash, is truncated, or was modified', () => {
    const good = Buffer.from(wrap(wrappingKey, randomBytes(32)), 'base64');
    const attempt = (bytes: Uint8Array, hashFunction = 'SHA256') => {
      const ciphertext = Buffer.from(bytes).toString('base64');
      return send('POST transit/keys/never/import', { ciphertext, hash_function: hashFunction });
    };
    const changed = Buffer.concat([good.subarray(0, 512), randomBytes(40)]);
    expect(attempt(good, 'SHA512')).toEqual([500, errorBody('crypto/rsa: decryption error')]);
    expect(attempt(randomBytes(552))).toEqual([500, errorBody('crypto/rsa: decryption error')]);
    expect(attempt(changed)).toEqual([500, errorBody('kwp: unwrap failed integrity check')]);
    expect(attempt(good.subarray(0, 512))).toEqual([500, errorBody('provided ciphertext is too short')]);
    expect(attempt(good.subarray(0, 520))).toEqual([500, errorBody('kwp: wrapped key size too small')]);
  });

  it('creates a key that accepts import_version, but rejects rotate by default', () => {
    const wrapped = (bytes: number) => ({ ciphertext: wrap(wrappingKey, randomBytes(bytes)) });
    send('POST transit/keys/v/import', wrapped(32));
    const rejected = errorBody('imported key v does not allow rotation within Vault');
    expect(send('POST transit/keys/v/rotate')).toEqual([500, rejected]);
    expect(send('POST transit/keys/v/import_version', wrapped(32))).toEqual([204, '']);
    expect(data('GET transit/keys/v')).toMatchObject({ latest_version: 2, imported_key: true });
    const size = errorBody('invalid key size 16 bytes for key type aes256-gcm96');
    expect(send('POST transit/keys/v/import_version', wrapped(16))).toEqual([500, size]);
    const version = errorBody('provided type does not support importing key versions');
    expect(send('POST transit/keys/v/import_version', { ...wrapped(32), version: 1 })).toEqual([
      500,
      version,
    ]);
  });

  it('reports imported_key: false after a rotation, and then rejects import_version', () => {
    const ciphertext = wrap(wrappingKey, randomBytes(16));
    send('POST transit/keys/w/import', { type: 'aes128-gcm96', ciphertext, allow_rotation: true });
    expect(data('POST transit/keys/w/rotate')).toMatchObject({ latest_version: 2, imported_key: false });
    const response = send('POST transit/keys/w/import_version', { ciphertext });
    const text = 'the import_version endpoint can only be used with an imported key';
    expect(response).toEqual([500, errorBody(text)]);
  });
});

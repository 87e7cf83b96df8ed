import { generateKeyPairSync } from 'node:crypto';
import { expect, it } from 'vitest';
import { findCrl } from '../../../../src/testing/engines/pki/crl.ts';
import { findIssuer, type Issuer, removeIssuer } from '../../../../src/testing/engines/pki/issuers.ts';
import { Store } from '../../../../src/testing/storage/store.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

async function setUp() {
  const fake = createFakeVault({ rootToken: 'root', unsupported: 'respond-501' });
  const data = async (what: string, body?: unknown) =>
    (await send(fake, what, body)).body.data as Record<string, string>;
  await data('POST sys/mounts/pki', { type: 'pki' });
  const root = await data('POST pki/root/generate/exported', { common_name: 'root', key_type: 'ec' });
  await data('POST pki/roles/web', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
  return { fake, data, root };
}

it("PKI tidy follows the fake's clock, and keeps expired certificates for three days by default", async () => {
  const { fake, data } = await setUp();
  const { serial_number } = await data('POST pki/issue/web', { common_name: 'a.example' });
  await data('POST pki/revoke', { serial_number });
  const listedAfter = async (time: '72h' | '2h') => {
    fake.clock.advance(time);
    await data('POST pki/tidy', { tidy_cert_store: true, tidy_revoked_certs: true });
    const crl = Buffer.from(await (await fake.fetch('/v1/pki/crl')).arrayBuffer());
    return {
      isStored: (await send(fake, `GET pki/cert/${serial_number}`)).status === 200,
      isOnCrl: crl.includes(Buffer.from(serial_number!.replaceAll(':', ''), 'hex')),
    };
  };
  expect(await listedAfter('72h')).toEqual({ isStored: true, isOnCrl: true });
  expect(await listedAfter('2h')).toEqual({ isStored: false, isOnCrl: false });
});

it('PKI issuers stored by release 0.4.0 of the fake get a default issuer and a CRL', async () => {
  const { root } = await setUp();
  const keyless: Issuer = { id: 'a', name: '', pem: root['certificate']!, keyId: '' };
  const oldest: Issuer = { ...keyless, id: 'b', keyId: 'k' };
  const storage = new Store();
  storage.put('key/k', root['private_key']!);
  storage.put('issuers', [keyless, oldest, { ...oldest, id: 'c' }]);

  expect(findIssuer(storage)).toEqual(oldest);
  expect(findCrl(storage, oldest, Date.now())).toContain('BEGIN X509 CRL');
  removeIssuer(storage, oldest);
  expect(findIssuer(storage)).toBeUndefined();
});

it('PKI settings, keys and routes that the fake lacks are reported as unsupported', async () => {
  const { fake } = await setUp();
  const pem_bundle = generateKeyPairSync('ed448').privateKey.export({ type: 'pkcs8', format: 'pem' });
  for (const [what, body] of [
    ['POST pki/issuer/default', { manual_chain: 'self' }],
    ['POST pki/issuer/default', { enable_aia_url_templating: true }],
    ['POST pki/issuer/default', { delta_crl_distribution_points: 'http://a.example/delta' }],
    ['POST pki/issuer/default', { revocation_signature_algorithm: 'ECDSAWithSHA512' }],
    ['POST pki/config/ca', { pem_bundle }],
    ['POST pki/root/rotate/internal', {}],
    ['POST pki/intermediate/cross-sign', {}],
    ['POST pki/config/acme', {}],
  ] as const) {
    expect((await send(fake, what, body)).status, `${what} ${Object.keys(body)}`).toBe(501);
  }
});

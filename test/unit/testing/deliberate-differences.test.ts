import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { der, objectId } from '../../../src/testing/x509/der.ts';
import { attribute, commonName, signingRequest, text } from '../../contract/signing-request.ts';
import { createFakeVault } from '../../support/fakes.ts';

// The fake differs from servers here on purpose, so these cannot be contract tests.

const large = { a: '<'.repeat(200_000) };
const unsupported = { code: 'UNSUPPORTED_BY_FAKE' };

function start() {
  const fake = createFakeVault({ rootToken: 'root', storage: 'raft' });
  fake.seed({ mounts: { pki: 'pki' } });
  return { fake, vault: new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' }) };
}

it.each([
  ['a DNS name with an @', text(0x82, 'a@example.com')],
  ['an email address without an @', text(0x81, 'example.com')],
])('the fake reports %s in a CSR as unsupported', async (_what, name) => {
  const { vault } = start();
  await vault.write('pki/root/generate/internal', { common_name: 'root', key_type: 'ec' });
  await vault.write('pki/roles/any', { allow_any_name: true, key_type: 'ec', ttl: '1h' });
  const csr = signingRequest({ sans: [name] });
  await expect(vault.write('pki/sign/any', { csr })).rejects.toMatchObject(unsupported);
});

it.each([
  ['issue', 'an other SAN', { other_sans: '1.2.3;utf8:a' }],
  ['issue', 'a serial number', { serial_number: '1' }],
  [
    'sign',
    'an other SAN',
    { csr: signingRequest({ sans: [der(0xa0, objectId('2a03'), der(0xa0, text(0x0c, 'a')))] }) },
  ],
  [
    'sign',
    'a serial number',
    { csr: signingRequest({ subject: [commonName('a'), attribute('550405', text(0x13, '1'))] }) },
  ],
])('the fake reports pki/%s with %s that the role allows as unsupported', async (route, _what, body) => {
  const { vault } = start();
  const allowed = { allow_any_name: true, allowed_other_sans: '*', allowed_serial_numbers: '*' };
  await vault.write('pki/root/generate/internal', { common_name: 'root', key_type: 'ec' });
  await vault.write('pki/roles/any', { ...allowed, key_type: 'ec', ttl: '1h' });
  await expect(vault.write(`pki/${route}/any`, { common_name: 'a', ...body })).rejects.toMatchObject(
    unsupported,
  );
});

it("the fake reports an oversized value as unsupported where it does not know the server's error", async () => {
  await expect(start().vault.write('pki/roles/large', { ou: large.a })).rejects.toMatchObject(unsupported);
});

it("seed stores a value above raft's entry limit", async () => {
  const { fake, vault } = start();
  fake.seed({ kv: { 'secret/large': large } });
  expect((await vault.kv('secret').get('large')).data).toEqual(large);
});

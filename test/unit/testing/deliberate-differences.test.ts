import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { signingRequest, text } from '../../contract/signing-request.ts';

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

it("the fake reports an oversized value as unsupported where it does not know the server's error", async () => {
  await expect(start().vault.write('pki/roles/large', { ou: large.a })).rejects.toMatchObject(unsupported);
});

it("seed stores a value above raft's entry limit", async () => {
  const { fake, vault } = start();
  fake.seed({ kv: { 'secret/large': large } });
  expect((await vault.kv('secret').get('large')).data).toEqual(large);
});

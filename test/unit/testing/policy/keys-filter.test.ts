import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';

it('a key filter with control flow fails lists with UNSUPPORTED_BY_FAKE, and does not affect reads', async () => {
  const fake = createFakeVault({ flavor: 'openbao-2.7' });
  const filter = 'list_scan_response_keys_filter_path = "kv/{{ if .key }}{{ .key }}{{ end }}"';
  fake.seed({
    mounts: { kv: 'kv' },
    kv: { 'kv/app': { mode: 'on' } },
    policies: { app: `path "kv/*" { capabilities = ["read", "list"], ${filter} }` },
    tokens: { app: { policies: ['app'] } },
  });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: 'app' });
  await expect(vault.list('kv')).rejects.toMatchObject({ code: 'UNSUPPORTED_BY_FAKE' });
  expect((await vault.read('kv/app')).data).toEqual({ mode: 'on' });
});

import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';

it('a key filter with control flow hides nothing, and causes a warning', async () => {
  const fake = createFakeVault({ flavor: 'openbao-2.7' });
  const filter = 'list_scan_response_keys_filter_path = "kv/{{ if .key }}{{ .key }}{{ end }}"';
  fake.seed({
    mounts: { kv: 'kv' },
    kv: { 'kv/app': { mode: 'on' } },
    policies: { app: `path "kv/*" { capabilities = ["read", "list"], ${filter} }` },
    tokens: { app: { policies: ['app'] } },
  });
  const vault = new VaultClient({ address: fake.url, transport: fake.transport, token: 'app' });
  const warnings = captureWarnings();
  expect((await vault.list('kv')).data.keys).toEqual(['app']);
  expect(warnings).toEqual([expect.stringContaining('list_scan_response_keys_filter_path')]);
  expect((await vault.read('kv/app')).data).toEqual({ mode: 'on' });
});

import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';

// As on Vault 2.0.1 and 1.21.4.
it.each([
  ['aws', 'config/client', 'create', { max_retries: 1 }],
  ['azure', 'config', 'create', { tenant_id: 't', resource: 'r' }],
  ['okta', 'config', 'create', { org_name: 'o' }],
  ['radius', 'config', 'create', { host: '127.0.0.1', secret: 's' }],
  ['radius', 'users/a', 'create', { policies: 'a' }],
  ['github', 'map/teams/a', 'create', { value: 'a' }],
  ['ldap', 'config', 'update', { url: 'ldap://127.0.0.1' }],
  ['gcp', 'config', 'update', { iam_alias: 'role_id' }],
  ['okta', 'users/a', 'update', { policies: 'a' }],
])('the first write to auth/%s/%s needs the capability "%s"', async (type, path, needed, body) => {
  await using fake = createFakeVault({ flavor: 'vault-2.0', rootToken: 'root' });
  const root = new VaultClient({ address: fake.url, transport: fake.transport, token: 'root' });
  await root.sys.auth.enable(type, { type });
  const writeWith = async (capability: string) => {
    await root.sys.policies.write(capability, `path "auth/*" { capabilities = ["${capability}"] }`);
    const { client_token } = await root.auth.token.create({ policies: [capability] });
    await root.withToken(client_token).write(`auth/${type}/${path}`, body);
  };
  await expect(writeWith(needed === 'create' ? 'update' : 'create')).rejects.toMatchObject({ status: 403 });
  await writeWith(needed);
});

// @module-tag heavy

import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault, oidcRedirect } from '../../../../src/testing/index.ts';
import { describeCloudLogins } from '../../../support/logins/describe-cloud-logins.ts';
import { mountLogin } from '../../../support/logins/describe-login.ts';

const fake = createFakeVault({ flavor: 'vault-1.21' });
const vault = new VaultClient({ address: fake.url, transport: fake.transport });
const root = vault.withToken(fake.keys.root);

// test/e2e/long/cloud-plugins.test.ts runs the same tests on the real plugins.
describeCloudLogins(() => ({ vault, root, fake }));

it.each([
  ['azure', 'bound_locations'],
  ['gcp', 'bound_regions'],
])('the fake Vault rejects a login with %s if the role sets the unsupported %s', async (type, bound) => {
  const mount = await mountLogin(root, type, { 'role/app': { type: 'gce', [bound]: 'north' } });
  await expect(root.write(`auth/${mount}/login`, { role: 'app', jwt: 'a.b.c' })).rejects.toThrow(
    `${bound}: the fake does not support`,
  );
});

it('the oidcRedirect test helper rejects a URL that is not the auth_url of an OIDC login', () => {
  for (const link of ['', 'https://provider.example'])
    expect(() => oidcRedirect(link, {})).toThrow('must be the auth_url');
});

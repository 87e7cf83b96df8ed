import { readFileSync } from 'node:fs';
import type { VaultClient } from '../../../../src/index.ts';

const policy = readFileSync(
  new URL('../../../../examples/recipes/upgrade-policy.hcl', import.meta.url),
  'utf8',
);

/** Returns a token with the manual's policy for upgrades, and the AppRole login of an administrator. */
export async function prepareUpgrader(root: VaultClient): Promise<{
  readonly token: string;
  readonly admin: { readonly roleId: string; readonly secretId: string; readonly mount: string };
}> {
  await root.sys.policies.write('upgrade', policy);
  await root.sys.policies.write('admin', 'path "sys/policies/acl/*" { capabilities = ["update"] }');
  const mount = 'people';
  await root.sys.auth.enable(mount, { type: 'approle' });
  const roles = root.auth.approle(mount);
  await roles.writeRole('admin', { token_policies: ['admin', 'upgrade'] });
  const { secret_id: secretId } = await roles.createSecretId('admin');
  const { client_token: token } = await root.auth.token.create({ policies: ['upgrade'] });
  return { token, admin: { roleId: await roles.readRoleId('admin'), secretId, mount } };
}

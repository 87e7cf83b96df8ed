// @module-tag heavy

import { expect, it } from 'vitest';
import { captureWarnings } from '../support/process-warnings.ts';
import { sharedNode, unique } from './shared.ts';

async function withAppRole() {
  const { root } = await sharedNode();
  const mount = unique('approle');
  await root.sys.auth.enable(mount, { type: 'approle' });
  return { root, mount, approle: root.auth.approle(mount) };
}

it('token.create warns that a token for a year is capped, and of a policy that does not exist', async () => {
  const { token } = (await sharedNode()).root.auth;
  const warnings = captureWarnings();
  for (const _ of [1, 2]) await token.create({ policies: ['default'], ttl: '8760h' });
  await token.create({ policies: ['bakup'], ttl: '1m' });
  expect(warnings).toEqual([
    expect.stringMatching(/^token\.create: .*768h/),
    expect.stringContaining('bakup'),
  ]);
});

it('a capped renewal, and a capped TTL that nobody asked for, cause no warning', async () => {
  const { root, approle } = await withAppRole();
  const warnings = captureWarnings();
  const { client_token } = await root.auth.token.create({ policies: ['default'], explicit_max_ttl: '2h' });
  const renewed = await root.withToken(client_token).auth.token.renewSelf({ increment: '9h' });
  await approle.writeRole('app', { token_max_ttl: '1h' });
  const { secret_id } = await approle.createSecretId('app');
  const login = await approle.login({ role_id: await approle.readRoleId('app'), secret_id });
  expect(renewed.lease_duration).toBeLessThanOrEqual(7200);
  expect(login.lease_duration).toBe(3600);
  expect(warnings).toEqual([]);
});

it('writeRole warns that a token_max_ttl above the maximum of the mount is truncated', async () => {
  const { approle } = await withAppRole();
  const warnings = captureWarnings();
  await approle.writeRole('app', { token_max_ttl: '8760h' });
  expect(warnings).toEqual([expect.stringMatching(/^approle\.writeRole: .*token_max_ttl/)]);
});

it('a broker whose tokens each have their own TTL is warned once, and still hears of a missing policy', async () => {
  const { token } = (await sharedNode()).root.auth;
  const [capped, role] = [unique('capped'), unique('jobs')];
  await token.roles.write(role, { allowed_policies: ['default'], token_explicit_max_ttl: '8h' });
  await token.roles.write(capped, { allowed_policies: ['default'] });
  const warnings = captureWarnings();
  for (const seconds of [59, 60, 1800, 3600, 3661]) {
    await token.create({ explicit_max_ttl: seconds, ttl: 30, renewable: false }, { role });
    await token.create({ ttl: 3_000_000 + seconds }, { role: capped });
  }
  for (const policy of ['team-1', 'team-2']) await token.create({ policies: [policy], ttl: '1m' });
  expect(warnings).toEqual(
    ['lesser value', 'capped', 'team-1', 'team-2'].map(text => expect.stringContaining(text)),
  );
});

it('a token role rejects "token_policies", which would not limit its tokens', async () => {
  const [{ roles }, role] = [(await sharedNode()).root.auth.token, unique('role')];
  await expect(roles.write(role, { token_policies: ['default'] } as object)).rejects.toThrow(
    '"allowed_policies"',
  );
  expect(await roles.list()).not.toContain(role);
});

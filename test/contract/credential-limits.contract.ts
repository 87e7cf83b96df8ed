// @module-tag heavy

import { beforeAll, expect, it, onTestFinished } from 'vitest';
import { api } from '../../src/api/index.ts';
import type { VaultClient } from '../../src/client.ts';
import { rotateSecretId } from '../../src/lifecycle/index.ts';
import { mountLogin } from '../support/logins/describe-login.ts';
import { allowWarnings, captureWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { RawClient } from './raw-client.ts';
import { sharedNode, unique } from './shared.ts';

allowWarnings(/Policy "\S+" does not exist/);

const access = { token_policies: ['app'], token_ttl: '1h', display_name: 'ci' };
let root: VaultClient;
beforeAll(async () => {
  ({ root } = await sharedNode());
});

async function createToken(request: object) {
  captureWarnings();
  const auth = await root.auth.token.create(request);
  await root.auth.token.revoke(auth.client_token);
  return auth;
}

it("typed calls reject a role's names for the limits of a token, with which the server creates a root token", async () => {
  captureWarnings();
  const { auth } = await new RawClient(await sharedNode()).write('auth/token/create', access);
  await root.auth.token.revoke(auth?.client_token ?? '');
  expect([auth?.policies, auth?.lease_duration]).toEqual([['root'], 0]);

  const message = 'request.token_policies: has no effect here; use the field "policies"';
  expect(await failure(createToken(access))).toMatchObject({ message });
  expect(await failure(api(root, 'auth/token').write('create', access))).toMatchObject({ message });
  expect(await failure(root.send({ route: 'POST /auth/token/create', body: access }))).toMatchObject({
    message,
  });
});

it.for<[string, object, string[], number]>([
  ['the right names beside the wrong ones', { ...access, policies: ['a'], ttl: '1m' }, ['a', 'default'], 60],
  ['no policies, to inherit them', { ttl: '1m' }, ['root'], 60],
  ['"lease", the former name of "ttl"', { lease: '1m', token_ttl: '1h' }, ['root'], 60],
  ['a max_ttl that a non-renewable ttl keeps', { ttl: '1m', max_ttl: 60, renewable: false }, ['root'], 60],
  ['a token_ttl that explicit_max_ttl keeps', { token_ttl: '1m', explicit_max_ttl: '1m' }, ['root'], 60],
  ['a field of a newer server', { ttl: '1m', idle_ttl: '1s' }, ['root'], 60],
])('token.create accepts %s', async ([, request, policies, ttl]) => {
  const auth = await createToken(request);
  expect([auth.policies, auth.lease_duration]).toEqual([policies, ttl]);
});

it.for(['the same limits', 'no limits'])(
  "a secret ID gets limits under a role's names, if the role has %s",
  async kind => {
    const limits: object = { secret_id_num_uses: 1, secret_id_ttl: 600 };
    const cidr_list = ['10.0.0.0/8', '127.0.0.1/32'];
    const request: object = { ...limits, secret_id_bound_cidrs: cidr_list };
    const mount = await mountLogin(root, 'approle', {
      'role/app': { token_ttl: '1h', ...(kind !== 'no limits' && request) },
    });
    const roles = root.auth.approle(mount);
    const warnings = captureWarnings();
    await roles.createSecretId('app', request);
    await roles.createWrappedSecretId('app', request, { ttl: '1m' });
    await roles.createCustomSecretId('app', { ...request, secret_id: unique('custom') });
    await api(root, 'auth/approle', mount).write('role/{role_name}/secret-id', {
      ...request,
      role_name: 'app',
    });
    await rotateSecretId(root, { mount, role: 'app', request, store: id => void id.reveal() });
    const accessors = await roles.listSecretIdAccessors('app');
    const created = await Promise.all(accessors.map(each => roles.lookupSecretIdAccessor('app', each)));
    expect([created, warnings]).toMatchObject([Array(5).fill({ ...limits, cidr_list }), []]);
    expect(await roles.createSecretId('app', { ...request, ttl: 60 })).toMatchObject({ secret_id_ttl: 60 });
  },
);

it("a token gets limits under its role's names", async () => {
  const { token } = root.auth;
  const role = unique('job');
  const limits: object = { allowed_policies: ['a'], token_num_uses: 3, token_no_default_policy: true };
  await token.roles.write(role, {});
  onTestFinished(() => token.roles.delete(role));
  expect(await token.create(limits, { role })).toMatchObject({ policies: ['a'], num_uses: 3 });
});

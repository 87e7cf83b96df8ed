import { beforeAll, expect, it } from 'vitest';
import { api } from '../../src/api/index.ts';
import type { VaultClient } from '../../src/client.ts';
import { rotateSecretId } from '../../src/lifecycle/index.ts';
import { mountLogin } from '../support/logins/describe-login.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { failure } from './errors.ts';
import { sharedNode } from './shared.ts';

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
  const { auth } = await root.write('auth/token/create', access);
  await root.auth.token.revoke(auth?.client_token ?? '');
  expect([auth?.policies, auth?.lease_duration]).toEqual([['root'], 0]);

  const message = 'request.token_policies: has no effect here; use the field "policies"';
  expect(await failure(createToken(access))).toMatchObject({ message });
  expect(await failure(api(root, 'auth/token').write('create', access))).toMatchObject({ message });
});

it.for<[string, object, string[], number]>([
  ['the right names beside the wrong ones', { ...access, policies: ['a'], ttl: '1m' }, ['a', 'default'], 60],
  ['no policies, to inherit them', { ttl: '1m' }, ['root'], 60],
  ['"lease", the former name of "ttl"', { lease: '1m', token_ttl: '1h' }, ['root'], 60],
  ['a field of a newer server', { ttl: '1m', idle_ttl: '1s' }, ['root'], 60],
])('token.create accepts %s', async ([, request, policies, ttl]) => {
  const auth = await createToken(request);
  expect([auth.policies, auth.lease_duration]).toEqual([policies, ttl]);
});

it('createSecretId rejects the names of its own result, unless the right ones are beside them', async () => {
  captureWarnings();
  const roles = root.auth.approle(await mountLogin(root, 'approle', { 'role/app': { token_ttl: '1h' } }));
  const limits: object = { secret_id_num_uses: 1, secret_id_ttl: 600 };
  expect(await failure(roles.createSecretId('app', limits))).toMatchObject({ code: 'INVALID_INPUT' });
  expect(await roles.listSecretIdAccessors('app')).toEqual([]);
  expect(await roles.createSecretId('app', { ...limits, num_uses: 1, ttl: 600 })).toMatchObject(limits);
});

it('rotateSecretId rejects a limit beside "request"', async () => {
  const plan = { role: 'app', store() {}, ttl: 600 };
  expect(await failure(rotateSecretId(root, plan))).toMatchObject({ where: 'options.ttl' });
});

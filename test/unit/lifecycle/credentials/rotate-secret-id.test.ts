import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { AppRoleApi } from '../../../../src/auth/approle.ts';
import type { Secret } from '../../../../src/core/secret.ts';
import { rotateSecretId } from '../../../../src/lifecycle/credentials/rotate-secret-id.ts';
import { failure } from '../../../support/failure.ts';
import { allowWarnings } from '../../../support/process-warnings.ts';
import { failWith, interceptedCluster } from '../../seal/intercepted-cluster.ts';

const role = 'shop';
const reveal = (secretId: Secret): void => void secretId.reveal();
const denied = failWith(403, 'permission denied');

async function roleWithSecretId() {
  const { vault, direct, intercept } = interceptedCluster({ nodes: 1, now: () => Date.UTC(2030, 0, 1) });
  await direct.sys.auth.enable('approle', { type: 'approle' });
  const api = new AppRoleApi(direct, 'approle');
  await api.writeRole(role, { token_policies: ['default'] });
  const { secret_id_accessor: accessor } = await api.createSecretId(role);
  return {
    vault,
    intercept,
    accessor,
    rotate: (store = reveal) => rotateSecretId(vault, { role, old: { accessor }, store }),
    accessors: () => api.listSecretIdAccessors(role),
  };
}

it.each<[string, (secretId: Secret) => void]>([
  ['converts the new one to text', secretId => void String(secretId)],
  ['converts the new one to JSON', secretId => void JSON.stringify(secretId)],
  ['inspects the new one', secretId => void inspect(secretId)],
  ['reads a field that the new one lacks', secretId => void Reflect.get(secretId, 'secretId')],
])('rotateSecretId keeps the old secret_id if "store" only %s', async (_, store) => {
  allowWarnings(/may have saved the text/);
  const { rotate, accessor, accessors } = await roleWithSecretId();
  expect(await rotate(store)).toMatchObject({ oldDestroyed: false, oldAccessor: accessor });
  expect(await accessors()).toContain(accessor);
});

it('rotateSecretId does not report the old secret_id as destroyed if that request fails', async () => {
  const { rotate, intercept } = await roleWithSecretId();
  intercept(/destroy$/, denied);
  expect((await rotate()).oldDestroyed).toBe(false);
});

it('rotateSecretId does not report an old secret_id as destroyed if it was given none', async () => {
  const { vault } = await roleWithSecretId();
  expect((await rotateSecretId(vault, { role, store: reveal })).oldDestroyed).toBe(false);
});

it.each([
  ['its login is denied', /login$/, denied, false],
  [
    'it cannot be looked up, and its login is rejected',
    /login$/,
    failWith(400, 'invalid role or secret ID'),
    true,
  ],
  ['it cannot be looked up, and the role_id cannot be read', /role-id$/, denied, true],
])(
  'rotateSecretId keeps the old secret_id and destroys the new one if %s',
  async (_, route, fail, isBlind) => {
    const { rotate, intercept, accessor, accessors } = await roleWithSecretId();
    if (isBlind) intercept(/secret-id\/lookup$/, denied);
    intercept(route, fail);
    await failure(rotate());
    expect(await accessors()).toEqual([accessor]);
  },
);

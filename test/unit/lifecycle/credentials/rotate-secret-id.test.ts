import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { AppRoleApi } from '../../../../src/auth/approle.ts';
import type { Secret } from '../../../../src/core/secret.ts';
import { rotateSecretId } from '../../../../src/lifecycle/credentials/rotate-secret-id.ts';
import { failure } from '../../../support/failure.ts';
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
  ['text', secretId => void `${secretId}`],
  ['JSON', secretId => void JSON.stringify({ secretId })],
])(
  'rotateSecretId throws in "store", and rolls back, if that turns the new secret_id into %s',
  async (_, store) => {
    const { rotate, accessor, accessors } = await roleWithSecretId();
    expect(await failure(rotate(store))).toMatchObject({ code: 'INVALID_INPUT', where: 'store' });
    expect(await accessors()).toEqual([accessor]);
  },
);

it('the "store" of rotateSecretId can log the Secret, and print it after reveal()', async () => {
  const { rotate } = await roleWithSecretId();
  const printed: string[] = [];
  const { oldDestroyed } = await rotate(secretId => {
    printed.push(inspect(secretId));
    secretId.reveal();
    printed.push(`${secretId}`, JSON.parse(JSON.stringify(secretId)));
  });
  expect([oldDestroyed, printed]).toEqual([true, Array(3).fill('[secret]')]);
});

it('rotateSecretId does not repeat a secret_id that the error of "store" quotes', async () => {
  const { rotate } = await roleWithSecretId();
  let value = '';
  const error = await failure(
    rotate(secretId => {
      value = secretId.reveal();
      throw new Error(`Command failed: deploy ${value}`);
    }),
  );
  expect(error.message).toContain('Command failed: deploy [secret]');
  expect(inspect(error)).not.toContain(value);
});

it.each([
  ['throws before any change', 500, 1],
  ['goes on', 403, 0],
])('rotateSecretId %s if the lookup of the old limits gets a %i', async (_, status, failures) => {
  const { rotate, intercept, accessor, accessors } = await roleWithSecretId();
  intercept(/accessor\/lookup$/, failures ? failWith(status) : denied);
  const [{ status: outcome }] = await Promise.allSettled([rotate()]);
  expect([outcome, (await accessors()).map(one => one === accessor)]).toEqual(
    failures ? ['rejected', [true]] : ['fulfilled', [false]],
  );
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

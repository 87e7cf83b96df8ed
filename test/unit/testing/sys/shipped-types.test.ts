import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { createFakeVault } from '../../../support/fakes.ts';

const unsupported = { code: 'UNSUPPORTED_BY_FAKE' };

async function setUp() {
  const fake = createFakeVault({ flavor: 'vault-1.21', rootToken: 'root' });
  const anyone = new VaultClient({ address: fake.url, transport: fake.transport });
  const root = anyone.withToken('root');
  await root.sys.audit.enable('file', { type: 'file', options: { file_path: 'discard' } });
  await root.sys.mounts.enable('aws', { type: 'aws' });
  await root.sys.auth.enable('oci', { type: 'oci' });
  return { fake, anyone, root };
}

it('a request or login to a mount type that the fake does not implement throws UNSUPPORTED_BY_FAKE', async () => {
  const { anyone, root } = await setUp();
  await expect(root.send({ route: 'GET /aws/creds/app' })).rejects.toMatchObject(unsupported);
  await expect(root.send({ route: 'LIST /aws/roles' })).rejects.toMatchObject(unsupported);
  await expect(anyone.send({ route: 'POST /auth/oci/login' })).rejects.toMatchObject(unsupported);
});

it('a mount type that the fake does not implement can be moved, tuned, listed and disabled', async () => {
  const { root } = await setUp();
  await root.send({ route: 'POST /sys/remount', body: { from: 'aws', to: 'cloud' } });
  await root.sys.mounts.tune('cloud', { max_lease_ttl: '1h' });
  expect((await root.sys.mounts.list())['cloud/']).toMatchObject({
    type: 'aws',
    config: { max_lease_ttl: 3600 },
  });
  expect((await root.send({ route: 'GET /sys/internal/specs/openapi' })).status).toBe(200);
  await root.sys.auth.disable('oci');
  expect(Object.keys(await root.sys.auth.list())).toEqual(['token/']);
});

it('stubEngine serves a mount whose type the fake does not implement, and still requires a token', async () => {
  const { fake, anyone, root } = await setUp();
  fake.stubEngine('aws', ({ path }) => ({ data: { path } }));
  expect((await root.send({ route: 'GET /aws/creds/app' })).body).toMatchObject({
    data: { path: 'creds/app' },
  });
  await expect(anyone.send({ route: 'GET /aws/creds/app' })).rejects.toMatchObject({ status: 403 });
  for (const taken of ['aws', 'secret'])
    expect(() => fake.stubEngine(taken, () => undefined)).toThrow('is mounted there');
});

import { expect, it } from 'vitest';
import { database } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

async function template() {
  const fake = createFakeVault();
  const connection = {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db.invalid/shop',
    allowed_roles: '*',
  };
  await fake.seed({
    mounts: { old: 'database', new: 'database' },
    writes: [
      ...['old', 'new'].map(mount => ({ path: `${mount}/config/shop`, data: connection })),
      { path: 'old/static-roles/app', data: { db_name: 'shop', username: 'app', rotation_period: '24h' } },
    ],
  });
  const vault = new VaultClient(fake.clientOptions);
  const [from, to] = [database(vault, 'old'), database(vault, 'new')];
  const role = await from.readStaticRole('app');
  fake.requests.clear();
  return { fake, from, to, role };
}

it.each(['from', 'to'] as const)('each copy of a static role takes one request (%s)', async mount => {
  const { fake, role, [mount]: db } = await template();
  for (const username of ['a', 'b', 'c']) await db.writeStaticRole(username, { ...role, username });
  expect(fake.requests.all()).toHaveLength(3);
});

it('a static role that is written back, or renamed, causes no warning', async () => {
  const { from, role } = await template();
  const warnings = captureWarnings();
  await from.writeStaticRole('app', role);
  await from.deleteStaticRole('app');
  await from.writeStaticRole('renamed', role);
  expect(warnings).toEqual([]);
});

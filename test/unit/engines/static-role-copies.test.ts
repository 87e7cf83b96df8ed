import { expect, it } from 'vitest';
import { database } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../support/fakes.ts';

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

it.each(['from', 'to'] as const)('each copy of a static role reads no other role (%s)', async mount => {
  const { fake, role, [mount]: db } = await template();
  for (const username of ['a', 'b', 'c']) await db.writeStaticRole(username, { ...role, username });
  expect(fake.requests.match({ path: /static-roles/ })).toHaveLength(3);
});

it('a static role that is written back, or renamed, is accepted', async () => {
  const { from, role } = await template();
  await from.writeStaticRole('app', role);
  await from.deleteStaticRole('app');
  await from.writeStaticRole('renamed', role);
  expect(await from.listStaticRoles()).toEqual(['renamed']);
});

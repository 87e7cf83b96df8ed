import { it } from 'vitest';
import { checkOnePool } from '../../model/credentials/one-pool.ts';
import { describeOnServer } from '../../servers/vitest/index.ts';

describeOnServer('openbao-2.7.2', 'one pgPool shared by pg, Drizzle and Knex', ({ id }) => {
  it('fails no query through credential rotations, max TTL expiry or a process freeze, behind a caching proxy', {
    timeout: 400_000,
  }, async () => {
    await checkOnePool({ flavor: id, nodes: 1, throughProxy: true, changes: 3, ttlSeconds: 14 });
  });
});

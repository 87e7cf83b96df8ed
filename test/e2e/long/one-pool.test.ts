// Needs PostgreSQL, and `npm ci` in test/interop/libraries.
import { it } from 'vitest';
import { checkOnePool } from '../../model/credentials/one-pool.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('one pgPool shared by pg, Drizzle and Knex', ({ id }) => {
  it.for([{ throughProxy: true }, { throughProxy: false }])(
    'fails no query across credential rotations, the max TTL, or a killed or frozen leader (proxy: $throughProxy)',
    { timeout: 900_000 },
    async ({ throughProxy }) => {
      const { queries, users } = await checkOnePool({
        flavor: id,
        nodes: 3,
        throughProxy,
        changes: 20,
        ttlSeconds: 24,
      });
      console.log(`${id}: ${queries} queries, ${users['pg']?.length} users in one pool`);
    },
  );
});

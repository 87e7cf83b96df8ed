// Needs PostgreSQL, and `npm ci` in test/interop/libraries.
import { it } from 'vitest';
import { checkOnePool } from '../../model/credentials/one-pool.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('one pool under pg, Drizzle and Knex', ({ id }) => {
  it.for([{ throughProxy: true }, { throughProxy: false }])(
    'fails no query during 20 rotations, the max TTL, a killed leader or a freeze (proxy: $throughProxy)',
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

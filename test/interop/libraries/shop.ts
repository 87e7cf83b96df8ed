import { readFileSync } from 'node:fs';
import { database } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { codeBlocksOf } from '../../package/examples/signal-handlers.ts';
import { type FlavorId, initAndUnseal, startCluster } from '../../servers/index.ts';
import { type Postgres, startPostgres } from '../../servers/start-postgres.ts';

export interface Shop {
  readonly address: string;
  readonly root: VaultClient;
  readonly postgres: Postgres;
  /** The names of the dynamic users that exist, one a line. */
  users(): Promise<string>;
  stop(): Promise<void>;
}

/** Returns the one code block of a page that contains `words`. */
export function blockOf(page: string, words: string): string {
  const [block, ...others] = codeBlocksOf(readFileSync(page, 'utf8')).filter(code => code.includes(words));
  if (block === undefined || others.length > 0) throw new Error(`${page} needs one block with "${words}"`);
  return block;
}

/** Applies the SQL of docs/database.md, for the roles `app` and `orders`. Vault is no superuser. */
export async function setUpDatabase(root: VaultClient, postgres: Postgres): Promise<void> {
  await postgres.sql('ALTER ROLE vault NOSUPERUSER CREATEROLE');
  await postgres.sql(blockOf('docs/database.md', 'NOLOGIN').replace('DATABASE shop', 'DATABASE postgres'));
  const list = /creation_statements: (\[.*?\]),\n/s.exec(blockOf('docs/database.md', 'rotateRoot'))?.[1];
  const role = { db_name: 'shop', creation_statements: new Function(`return ${list}`)(), default_ttl: '1h' };
  await root.sys.mounts.enable('database', { type: 'database' });
  await database(root).writeConnection('shop', { ...postgres.connection, allowed_roles: ['app', 'orders'] });
  for (const name of ['app', 'orders']) await database(root).writeRole(name, role);
}

/** Starts a server and a PostgreSQL with that set-up. */
export async function startShop(flavor: FlavorId): Promise<Shop> {
  const [cluster, postgres] = await Promise.all([
    startCluster({ flavor, storage: 'inmem' }),
    startPostgres(),
  ]);
  const { address } = cluster.first;
  const root = new VaultClient({ address, token: (await initAndUnseal(cluster)).rootToken });
  await setUpDatabase(root, postgres);
  return {
    address,
    root,
    postgres,
    users: () => postgres.sql("SELECT rolname FROM pg_roles WHERE rolname LIKE 'v-%'"),
    stop: async () => void (await Promise.all([cluster.stop(), postgres.stop()])),
  };
}

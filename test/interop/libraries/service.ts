/** One service for every test of this folder: an AppRole session, KV writes and reads, a cache and a watch. */
import { appRole, openSession, type Session, type VaultClient } from '../../../src/index.ts';
import { secretCache, watchSecret } from '../../../src/secrets/index.ts';

export interface Login {
  readonly roleId: string;
  readonly secretId: string;
}

type Counter = { readonly count: number };

export interface Service extends AsyncDisposable {
  readonly session: Session;
  /** Each count that the watch reported, in order; `undefined` for a deletion. */
  readonly changes: readonly (number | undefined)[];
  /** What the polls of the watch threw. */
  readonly watchErrors: readonly unknown[];
  /** Writes the count through the cache, and returns its version. */
  write(count: number, options?: { readonly cas?: number }): Promise<number>;
  /** Reads the count from the server. */
  read(): Promise<number>;
  readCached(): Promise<number>;
  /** Makes the watch poll now. */
  poll(): Promise<void>;
  /** Stops the watch and revokes the token. */
  close(): Promise<void>;
}

/** Creates the mount `secret` and the role `service` on a new cluster. */
export async function prepareService(root: VaultClient): Promise<Login> {
  await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.sys.policies.write('service', 'path "secret/*" { capabilities = ["create", "read", "update"] }');
  const roles = root.auth.approle();
  await roles.writeRole('service', { token_policies: ['service'], token_ttl: '1h' });
  const { secret_id } = await roles.createSecretId('service');
  return { roleId: await roles.readRoleId('service'), secretId: secret_id };
}

/** Logs in, and keeps a count at `secret/{path}`. */
export async function startService(
  vault: VaultClient,
  login: Login,
  { path = 'counter', intervalMs = 200 }: { readonly path?: string; readonly intervalMs?: number } = {},
): Promise<Service> {
  const session = await openSession(vault, appRole(login));
  const cached = secretCache(session).kv('secret');
  const changes: (number | undefined)[] = [];
  const watchErrors: unknown[] = [];
  const watch = await watchSecret<Counter>(session, {
    mount: 'secret',
    path,
    onChange: secret => changes.push(secret?.data.count),
    intervalMs,
    onError: error => watchErrors.push(error),
  });
  const close = async (): Promise<void> => {
    watch.close();
    await session.close();
  };
  return {
    session,
    changes,
    watchErrors,
    write: async (count, options) => (await cached.write(path, { count }, options)).version,
    read: async () => (await session.vault.kv('secret').get<Counter>(path)).data.count,
    readCached: async () => (await cached.get<Counter>(path)).data.count,
    poll: () => watch.check(),
    close,
    [Symbol.asyncDispose]: close,
  };
}

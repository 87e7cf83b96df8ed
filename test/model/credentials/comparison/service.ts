import { AsyncLocalStorage } from 'node:async_hooks';
import type { Session, VaultClient } from '../../../../src/index.ts';
import type { Build } from './builds.ts';
import type { History } from './history.ts';
import type { Login, Server } from './server.ts';

interface Consumer {
  /** Gets the credential from the handle, and returns whether it works. */
  use(): Promise<boolean>;
  /** Tells the handle that its credential was rejected. */
  report?(): Promise<unknown>;
  /** Whether the credential of the last `onChange` works. */
  isAlive?(): boolean;
  close?(): unknown;
}

export interface Service {
  /** Runs one job, and rejects if it fails. */
  call(): Promise<void>;
  isAlive(): boolean;
  close(): Promise<void>;
}

/** Starts a program that uses only the public API of `build`. */
export async function startService(
  build: Build,
  history: History,
  server: Server,
  vault: VaultClient,
): Promise<Service> {
  const jobToken = new AsyncLocalStorage<string>();
  const session = await logIn(build, history, server, vault);
  const client = session?.vault ?? vault.withAuthority({ current: () => jobToken.getStore() });

  async function job<Result>(work: () => Promise<Result>): Promise<Result> {
    if (session !== undefined) return await work();
    const token = await server.createToken();
    return await jobToken.run(token, work).finally(() => server.root.write('auth/token/revoke', { token }));
  }

  const consumer = await job(() => openHandle(build, history, server, client));
  return {
    call: () =>
      job(async () => {
        if (await consumer.use()) return;
        if (history.reportsRejections) await consumer.report?.();
        if (!(await consumer.use())) throw new Error('the credential was rejected');
      }),
    isAlive: () => consumer.isAlive?.() ?? true,
    async close() {
      await consumer.close?.();
      await session?.close({ revoke: false });
      jobToken.disable();
    },
  };
}

async function logIn(
  { core, methods }: Build,
  { login }: History,
  server: Server,
  vault: VaultClient,
): Promise<Session | undefined> {
  if (login === 'per-job') return undefined;
  if (login === 'supplied')
    return await core.openSession(vault, core.tokenMethod(await server.createToken()));
  if (login === 'ldap')
    return await core.openSession(vault, methods.ldap({ username: 'app', password: 'first' }));
  return await core.openSession(vault, core.appRole({ roleId: 'app', secretId: 'app' }));
}

const leasePaths = {
  lease: 'database/creds/app',
  static: 'database/static-creds/app',
  'rotate-on-read': 'ldap/static-cred/app',
};

async function openHandle(
  { secrets, engines }: Build,
  { handle, handleTtl }: History,
  server: Server,
  vault: VaultClient,
): Promise<Consumer> {
  const intervalMs = handleTtl * 250;
  switch (handle) {
    case 'none':
      return { use: async () => server.accepts((await vault.kv('secret').get<Login>('app')).data) };
    case 'cache': {
      const cache = secrets.secretCache(vault, { ttlMs: intervalMs });
      return {
        use: async () => server.accepts((await cache.kv('secret').get<Login>('app')).data),
        close: () => cache.close(),
      };
    }
    case 'watch': {
      const secret = { mount: 'secret', path: 'app', onChange() {} };
      const watch = await secrets.watchSecret<Login>(vault, secret, { intervalMs, onError() {} });
      const isAlive = () => server.accepts(watch.current?.data);
      return { use: async () => isAlive(), report: () => watch.check(), isAlive, close: () => watch.close() };
    }
    case 'certificate': {
      const certificate = await engines.certificate(vault, { role: 'app', request: { common_name: 'app' } });
      let { current } = certificate;
      certificate.onChange(version => {
        current = version;
      });
      return {
        use: async () => (await certificate.ready()).expiresAt.getTime() > server.fake.clock.now(),
        report: () => certificate.renew(),
        isAlive: () => current.expiresAt.getTime() > server.fake.clock.now(),
        close: () => certificate.close(),
      };
    }
    default: {
      const leases = new secrets.LeaseSet(vault);
      const user = await leases.issue<Login>(leasePaths[handle]);
      let current = user.data;
      user.onChange(login => {
        current = login;
      });
      return {
        use: async () => server.accepts(await user.ready()),
        report() {
          user.reissue();
          return user.ready({ verify: true });
        },
        isAlive: () => server.accepts(current),
        close: () => leases.close({ revoke: false }),
      };
    }
  }
}

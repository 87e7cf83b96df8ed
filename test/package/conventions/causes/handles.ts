import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { createPgPool } from '../../../../src/engines/database/pg-pool.ts';
import { certificate, type RenewingCertificate } from '../../../../src/engines/index.ts';
import { type AuthMethod, appRole, openSession, tokenMethod } from '../../../../src/index.ts';
import { backupSchedule, keepUnsealed, watchCluster } from '../../../../src/lifecycle/index.ts';
import { certificateFiles, followAuditLog, httpsServer } from '../../../../src/node/index.ts';
import { LeaseSet, loadConfig, secretCache, watchSecret } from '../../../../src/secrets/index.ts';
import { MemoryPostgres } from '../../../support/memory-postgres.ts';
import { MemoryStore } from '../../../unit/lifecycle/memory-store.ts';
import { mountPki } from '../../../unit/node/certificates/tools.ts';
import { type Need, usualNeeds } from './causes.ts';
import type { Site } from './site.ts';

interface Options {
  readonly signal: AbortSignal;
  readonly onEvent: (event: object) => void;
}

export interface Running {
  /** Gives the handle something to do, if time alone does not. */
  provoke?(): unknown;
  /** Returns a value that changes whenever the handle has done its job. */
  result(): unknown;
  /** What an operator must do after an outage, apart from removing its cause. */
  repair?(): unknown;
  health?(): { readonly state: string };
}

export interface Handle {
  /** Default: `usualNeeds`. It must keep working in spite of a cause that breaks anything else. */
  readonly needs?: readonly Need[];
  /** Set if it reports trouble only when that starts or changes. The others have an event for each failed attempt. */
  readonly reportsOnce?: true;
  start(site: Site, options: Options): Promise<Running>;
}

export const secret = { mount: 'secret', path: 'app/db' } as const;
export const webCertificate = { role: 'web', request: { common_name: 'localhost', ttl: '2m' } } as const;
/** To a clock that is far ahead, every new certificate has expired. */
export const certificateNeeds: readonly Need[] = [...usualNeeds, 'clock not ahead'];
export const config = {
  from: ['secret/app/db'],
  schema: {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value: unknown): { value: unknown } => ({ value }),
    },
  },
} as const;

/** Each name begins with that of an export. Each handle has work to do at least every two minutes. */
export const handles: Readonly<Record<string, Handle>> = {
  keepUnsealed: {
    needs: ['network', 'unsealed'],
    reportsOnce: true,
    async start({ vault, fake, shares }, options) {
      void keepUnsealed(vault, { shares, hold: () => false, ...options });
      return {
        provoke: () => fake.restart('node3'),
        result: () => fake.trace().filter(({ kind }) => kind === 'unsealed').length,
      };
    },
  },
  backupSchedule: {
    async start({ vault }, options) {
      const schedule = backupSchedule(vault, { store: new MemoryStore(), everyMs: 120_000 }, options);
      return { result: () => schedule.newest };
    },
  },
  watchCluster: {
    reportsOnce: true,
    async start({ vault, fake }, { signal, onEvent }) {
      let changes = 0;
      const events = watchCluster(vault, { format: 1, signal });
      void forEach(events, event => (event.type === 'leader-changed' ? changes++ : onEvent(event)));
      return {
        provoke: () => fake.elect(fake.leader()?.id === 'node1' ? 'node2' : 'node1'),
        result: () => changes,
      };
    },
  },
  'openSession, with AppRole': {
    needs: ['network', 'unsealed'],
    start: (site, options) => session(site, appRole({ roleId: 'app', secretId: 'app' }), options),
  },
  'openSession, with a token': {
    needs: ['network', 'unsealed', 'token'],
    async start(site, options) {
      site.tokenTtl = '3m';
      await site.issueToken();
      // The token expires during an outage, so an agent delivers another.
      return {
        ...(await session(
          site,
          tokenMethod(() => site.token),
          options,
        )),
        repair: () => site.issueToken(),
      };
    },
  },
  LeaseSet: {
    async start(site, options) {
      const user = await leasedUser(site, options);
      return { result: () => user.leaseId };
    },
  },
  'LeaseSet, with a static role': {
    async start({ vault, fake }, options) {
      let rotations = 0;
      fake.stubEngine('database', () => ({ data: { password: `password-${++rotations}`, ttl: 60 } }));
      const user = await new LeaseSet(vault, options).issue('database/static-creds/reports');
      return { result: () => user.data };
    },
  },
  pgPool: {
    async start(site, options) {
      const { Client } = new MemoryPostgres(() => true);
      const pool = createPgPool(site.clock, pg.Pool, await leasedUser(site, options), { Client });
      options.signal.addEventListener('abort', () => void pool.end());
      return { result: async () => (await pool.query('SELECT 1')).rows[0].user };
    },
  },
  certificate: {
    needs: certificateNeeds,
    async start(site, options) {
      const web = await renewing(site, options);
      return { result: () => web.current, health: () => web.health() };
    },
  },
  certificateFiles: {
    needs: certificateNeeds,
    async start(site, options) {
      let reloads = 0;
      const reload = (): void => void reloads++;
      await certificateFiles(await renewing(site, options), { folder: site.folder(), reload, ...options });
      return { result: () => reloads };
    },
  },
  httpsServer: {
    needs: certificateNeeds,
    async start(site, options) {
      const server = httpsServer(await renewing(site, options));
      return { result: () => Object(server).cert };
    },
  },
  watchSecret: {
    async start(site, options) {
      const watch = await watchSecret(
        site.vault,
        { ...secret, onChange() {} },
        { intervalMs: 20_000, ...options },
      );
      return { provoke: () => changeSecret(site), result: () => watch.current?.data };
    },
  },
  loadConfig: {
    async start(site, options) {
      const loaded = await loadConfig(
        site.vault,
        { ...config, watch: true },
        { intervalMs: 20_000, ...options },
      );
      return { provoke: () => changeSecret(site), result: () => loaded.current };
    },
  },
  secretCache: {
    async start(site, options) {
      const kv = secretCache(site.vault, { ttlMs: 10_000, maxAgeMs: 3_600_000, ...options }).kv('secret');
      // A denied read is never served from the cache, so its caller gets the error.
      const result = (): Promise<unknown> =>
        kv.get(secret.path).then(
          ({ data }) => data,
          error => void options.onEvent(error),
        );
      return { provoke: () => changeSecret(site), result };
    },
  },
  followAuditLog: {
    needs: [],
    async start(site, options) {
      const path = join(site.folder(), 'audit.log');
      const entry = {
        time: '2026-01-01T00:00:00Z',
        type: 'request',
        request: { operation: 'read', path: 'a' },
      };
      appendFileSync(path, '');
      const log = followAuditLog(path, { clock: site.clock, intervalMs: 20_000, ...options });
      void forEach(log, () => {});
      return {
        provoke: () => appendFileSync(path, `${JSON.stringify(entry)}\n`),
        result: () => log.counts.entries,
      };
    },
  },
};

async function session({ vault }: Site, method: AuthMethod, options: Options): Promise<Running> {
  const opened = await openSession(vault, method, options);
  let renewals = 0;
  opened.onEvent(({ type }) => type === 'renewed' && renewals++);
  return { result: () => renewals, health: () => opened.health() };
}

function leasedUser({ vault, fake }: Site, options: Options) {
  let users = 0;
  fake.stubEngine('database', () => ({
    data: { username: `user-${++users}`, password: 'password' },
    lease: { ttl: '1m', maxTtl: '2m' },
  }));
  return new LeaseSet(vault, options).issue<{ username: string; password: string }>('database/creds/app');
}

async function renewing({ vault, root }: Site, options: Options): Promise<RenewingCertificate> {
  await mountPki(root, 'pki');
  return await certificate(vault, { ...webCertificate, ...options });
}

function changeSecret({ root, clock }: Site): Promise<unknown> {
  return root.kv(secret.mount).write(secret.path, { version: clock.monotonicMs() });
}

async function forEach<Item>(items: AsyncIterable<Item>, use: (item: Item) => unknown): Promise<void> {
  for await (const item of items) use(item);
}

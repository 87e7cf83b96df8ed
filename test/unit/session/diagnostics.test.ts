import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { readFile } from 'node:fs/promises';
import { inspect } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { secretCache } from '../../../src/secrets/cache/secret-cache.ts';
import { LeaseSet } from '../../../src/secrets/leases/lease-set.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import { firstOf } from '../../../src/session/methods/index.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from './scripted-server.ts';

const names = ['request', 'retry', 'login', 'renewal', 'cache', 'lease'].map(
  name => `@org/vault-lifecycle:${name}`,
);
let messages: { channel: string; message: unknown }[];
const listener = (message: unknown, channel: string | symbol): void => {
  messages.push({ channel: String(channel).replace('@org/vault-lifecycle:', ''), message });
};

beforeEach(() => {
  messages = [];
  for (const name of names) subscribe(name, listener);
});

afterEach(() => {
  for (const name of names) unsubscribe(name, listener);
});

it('diagnostics channels report requests, retries, logins, renewals and the cache, and no secret', async () => {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  const vault = server.client({ retry: { attempts: 3 } });
  const session = await openSession(
    vault,
    appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' }),
  );
  const kv = secretCache(session).kv('secret');
  await kv.read('app');
  let faults = 1;
  server.fault = () =>
    faults-- > 0 ? { status: 503, errors: ['no active Vault instance found'] } : undefined;
  const reading = session.vault.kv('secret').read('app');
  await clock.advance(1000);
  await reading;
  await clock.advance(3_600_000);
  await session.close();

  const messagesOn = (channel: string) =>
    messages.filter(one => one.channel === channel).map(one => one.message);
  expect(messagesOn('request')).toContainEqual(
    expect.objectContaining({ type: 'response', route: 'POST /auth/{+approle}/login', status: 200 }),
  );
  expect(messagesOn('retry')).toMatchObject([{ type: 'retry', code: 'NO_ACTIVE_NODE', attempt: 1 }]);
  expect(messagesOn('login')).toMatchObject([
    { type: 'login', method: 'approle', reason: 'open' },
    { type: 'token-revoked' },
    { type: 'closed' },
  ]);
  expect(messagesOn('renewal')).toMatchObject([{ type: 'renewed', capped: false }]);
  expect(messagesOn('cache')).toMatchObject([{ type: 'read', mount: 'secret', path: 'app' }]);
  expect(inspect(messages, { depth: 9 }) + JSON.stringify(messages)).not.toContain('canary-');
});

/** The fields of each message, as docs/reference/events.md names them. */
const fields: Readonly<Record<string, readonly string[]>> = {
  'request response': ['type', 'at', 'route', 'node', 'attempt', 'durationMs', 'status', 'warnings'],
  'request failure': ['type', 'at', 'route', 'node', 'attempt', 'durationMs', 'code'],
  'request redirect': ['type', 'at', 'route', 'from', 'to'],
  'retry retry': ['type', 'at', 'route', 'attempt', 'delayMs', 'code'],
  'login login': [
    'type',
    'at',
    'method',
    'reason',
    'accessor',
    'policies',
    'expiresAt',
    'renewable',
    'warning',
  ],
  'login login-failed': [
    'type',
    'at',
    'method',
    'reason',
    'code',
    'message',
    'refused',
    'nextAt',
    'approval',
  ],
  'login method-skipped': ['type', 'at', 'method', 'message'],
  'login credentials-changed': ['type', 'at'],
  'login token-lost': ['type', 'at', 'accessor'],
  'login token-expired': ['type', 'at', 'accessor'],
  'login token-revoked': ['type', 'at', 'accessor'],
  'login revoke-failed': ['type', 'at', 'accessor', 'code', 'message'],
  'login clock-jumped': ['type', 'at', 'byMs'],
  'login closed': ['type', 'at'],
  'renewal renewed': ['type', 'at', 'accessor', 'expiresAt', 'capped'],
  'renewal renewal-failed': ['type', 'at', 'accessor', 'code', 'message', 'refused', 'nextAt'],
  ...Object.fromEntries(
    ['read', 'stale', 'fallback', 'fallback-failed', 'refresh-failed', 'evicted'].map(type => [
      `cache ${type}`,
      ['type', 'at', 'mount', 'path', 'ageMs', 'code', 'approval'],
    ]),
  ),
  ...Object.fromEntries(
    [
      'issued',
      'renewed',
      'renewal-failed',
      'issue-failed',
      'expired',
      'lost',
      'revoked',
      'revoke-failed',
    ].map(type => [`lease ${type}`, ['type', 'at', 'name', 'expiresAt', 'code', 'approval']]),
  ),
};

it('every diagnostics message has exactly its documented fields, and no secret that the server echoes', async () => {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  const vault = server.client({ nodes: ['http://127.0.0.1:8201'], retry: { attempts: 2 } });
  let changed = (): void => {};
  const secretId = {
    read: () => 'canary-secret-id-1',
    watch: (callback: () => void) => {
      changed = callback;
      return () => {};
    },
  };
  const empty = { name: 'empty', login: () => Promise.reject(new Error('canary-of-a-method')) };
  const method = firstOf(empty, appRole({ roleId: server.roleId, secretId }));
  const session = await openSession(vault, method, { waitMs: 1000, operationMs: 3000 });
  const kv = secretCache(session, { ttlMs: 1000, maxAgeMs: 60_000, maxEntries: 1 }).kv('secret');
  const read = async (options: Parameters<typeof kv.read>[1] = {}): Promise<void> => {
    const reading = kv.read('app', options).catch(() => {});
    await clock.advance(3000);
    await reading;
  };
  let issued = 0;
  const leases = new LeaseSet(session);
  const issueResponse = () => ({
    lease_id: `creds/canary-lease-${++issued}`,
    lease_duration: 60,
    renewable: true,
    data: { password: 'canary-password' },
  });
  let issues = true;
  const issue = async () =>
    issues ? (issueResponse() as never) : Promise.reject(new Error('canary-password'));
  await leases.issue({ name: 'creds/app', issue });
  await read();
  server.secrets.set('other', { version: 1, data: { password: 'canary-password' } });
  await kv.read('other'); // evicts the first
  const [location] = ['http://127.0.0.1:8201/v1/secret/data/app'];
  let redirects = 1;
  server.fault = what =>
    what === 'GET secret/data/app' && redirects-- > 0
      ? { status: 307, errors: [], headers: { location } }
      : undefined;
  await read();
  await read({ stale: true });
  /** A server that echoes the tokens in its error. */
  const echo = () => [`${[...server.tokens.keys()].join(' and ')} will not do`];
  server.fault = what =>
    what.includes('data/app') ? { status: 500, errors: echo() } : { code: 'ECONNRESET' };
  await clock.advance(50_000); // renewals fail
  await read({ fallback: { password: 'canary-fallback' } });
  await read({ fallback: () => Promise.reject(new Error('canary-fallback')) });
  issues = false;
  await clock.advance(3_600_000); // The token and the lease expire.
  server.fault = what =>
    what.includes('login') ? { status: 400, errors: ['canary-secret-id-1 will not do'] } : undefined;
  changed();
  await clock.advance(600_000);
  server.fault = () => undefined;
  issues = true;
  await clock.advance(600_000);
  await session.login();
  await read();
  server.killTokens();
  await read();
  clock.sleepMachine(60_000);
  await read();
  await clock.advance(3_000_000);
  server.fault = what => (what.includes('revoke') ? { status: 500, errors: echo() } : undefined);
  const closing = Promise.all([leases.close(), session.close()]);
  await clock.advance(60_000);
  await closing;

  const seen = new Map<string, readonly string[]>();
  for (const { channel, message } of messages) {
    const kind = `${channel} ${(message as { type: string }).type}`;
    seen.set(kind, Object.keys(message as object));
    // Only some events of a lease have `stale`, and only those about an error have `message`.
    const optional = { lease: ['stale', 'message'], cache: ['message'] }[channel] ?? [];
    const names = Object.keys(message as object).filter(name => !optional.includes(name));
    expect([kind, names.sort()]).toEqual([kind, [...(fields[kind] ?? [])].sort()]);
  }
  expect(Object.keys(fields).filter(kind => !seen.has(kind))).toEqual([]);
  expect(inspect(messages, { depth: 9 }) + JSON.stringify(messages)).not.toContain('canary-');
  const docs = await readFile(new URL('../../../docs/reference/events.md', import.meta.url), 'utf8');
  for (const name of new Set(Object.values(fields).flat())) expect(docs).toContain(`\`${name}\``);
});

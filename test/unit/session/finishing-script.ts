/** A service that finishes during an outage, with all its background work under way: see run-finishing-script.ts. */
import { setTimeout as pause } from 'node:timers/promises';
import { certificate } from '../../../src/engines/pki/certificate.ts';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { LeaseSet, loadConfig, secretCache, watchSecret } from '../../../src/secrets/index.ts';
import { wrappedSecretId } from '../../../src/session/methods/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';

const { address, nowMs, wrappingToken, roleId, hasTwoNodes, watches } = JSON.parse(
  process.env['SERVICE'] as string,
);
const minute = 60_000;
// No request times out while the test is running.
const long = 1000 * minute;
const clock = new VirtualClock(nowMs);
const nodes = hasTwoNodes ? [address.replace('127.0.0.1', 'localhost')] : [];
const vault = new VaultClient({ address, nodes, clock, timeoutMs: long, retry: { forMs: long } });

let delivered: string = wrappingToken;
let announce = (): void => {};
const watch = (changed: () => void) => {
  announce = changed;
  return () => {};
};
const secretId = wrappedSecretId({ wrappingToken: { read: () => delivered, watch }, role: 'app' });
const session = await openSession(vault, appRole({ roleId, secretId }), { operationMs: long, waitMs: long });
const schema = {
  '~standard': { version: 1, vendor: 'none', validate: (value: unknown) => ({ value }) },
} as const;
const config = await loadConfig(session, { from: 'secret/app', schema, watch: true, onError() {} });
const cache = secretCache(session, { ttlMs: 1000, maxAgeMs: long }).kv('secret');
const request = { common_name: 'app.example.com', ttl: '30m' };
const tls = await certificate(session, { role: 'web', request, operationMs: long });
const leases = new LeaseSet(session);
const issue = () => leases.issue('database/creds/app');
const [user, revoked] = [await issue(), await issue()];

// The process would exit in the middle of any of these calls if it did not keep the process alive.
await cache.get('app');
await config.check();
await tls.renew();
await revoked.revoke();
await user.ready({ verify: true });
const other = new LeaseSet(session);
await other.issue('database/creds/app');
await other.close();
await session.vault.read('denied/app').catch(() => {});
const release = session.hold();
await session.login();
const rotated = new Promise(resolve => user.onChange(resolve));
await session.login();
await rotated;
const early = await openSession(vault, appRole({ roleId, secretId }), { openWithinMs: 0 });
for await (const { type } of early.events) if (type === 'login') break;
await early.close();

if (watches) {
  await watchSecret(session, { mount: 'secret', path: 'app', onChange() {} });
  setTimeout(() => void session.close().then(() => console.log('closed')), 300).unref();
} else {
  await vault.send({ route: 'GET /outage', repeat: 'never' }).catch(() => {});
  release();
  await user.ready({ verify: true, signal: AbortSignal.timeout(50) }).catch(() => {});
  delivered = 'another';
  announce();
  // These times are after a poll, the renewals of the certificate and the token, and the token's expiry.
  for (const minutes of [1, 24, 20, 20]) {
    await clock.advance(minutes * minute);
    await cache.get('app', { stale: true });
    await pause(50);
  }
  await cache.get('other', { fallback: {}, signal: AbortSignal.timeout(50) });
}
console.log('finished');

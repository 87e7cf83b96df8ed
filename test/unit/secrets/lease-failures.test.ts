import { describe, expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { leasedUser } from '../../support/leased-user.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { type Step, scriptedTransport } from '../http/scripted-transport.ts';

const issued = { body: { lease_id: 'lease', lease_duration: 3600, renewable: true, data: {} } };
const rejection = (status: number) => ({ status, body: { errors: ['rejected'] } });
const hang: Step = ({ signal }) =>
  new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));

/** `steps` are the responses to renewals and revocations. */
async function leased(steps: Step[], hasCallerTokens = false) {
  const clock = new VirtualClock();
  const scripted = scriptedTransport(...steps);
  const others = scriptedTransport(({ path }) => (path.includes('/creds/') ? issued : rejection(403)));
  const vault = new VaultClient({
    address: 'http://vault:8200',
    token: 'example',
    transport: request => (request.path.includes('/leases/') ? scripted : others)(request),
    clock,
  });
  const leases = new LeaseSet(hasCallerTokens ? vault.withAuthority({ current: () => 'tenant' }) : vault);
  onTestFinished(() => leases.close());
  await leases.issue('database/creds/app');
  const events: string[] = [];
  leases.onEvent(({ type, code }) => events.push(code ? `${type} ${code}` : type));
  return { clock, leases, events, sent: scripted.sent };
}

describe("a failed revocation is repeated with the caller's token", () => {
  it.each([
    [403, true, 2],
    [400, true, 1],
    [403, false, 1],
  ])('only if that can help (status %i, tokens of callers: %s)', async (status, hasCallerTokens, count) => {
    const { leases, sent } = await leased([rejection(status)], hasCallerTokens);
    await leases.close();
    expect(sent.filter(({ path }) => path === '/v1/sys/leases/revoke')).toHaveLength(count);
  });

  it('only until close() gives up', async () => {
    const { clock, leases, sent } = await leased([rejection(403), rejection(403), hang], true);
    const closing = leases.close();
    await clock.advance(120_000);
    expect(sent[2]?.signal?.aborted).toBe(true);
    await closing;
  });
});

it('close() waits for shortened leases side by side, and reports none as revoked that a lookup still finds', async () => {
  const respond: Step = ({ path }) => {
    if (path.includes('/revoke')) return rejection(403);
    if (path.endsWith('/renew')) return { body: { lease_id: 'a', lease_duration: 1 } };
    return path.endsWith('/lookup') ? { body: { data: { ttl: 0 } } } : issued;
  };
  const { clock, leases, events } = await leased([respond]);
  for (let count = 1; count < 40; count++) await leases.issue('database/creds/app');
  const closing = leases.close();
  await clock.advance(6000);
  expect(events.filter(text => text !== 'issued')).toEqual(Array(40).fill('revoke-failed TIMEOUT'));
  await closing;
});

it('a lease reports a hanging renewal once, as a timeout, and retries it', async () => {
  const { clock, events } = await leased([hang, issued]);
  await clock.advance(3_000_000);
  expect(events).toEqual(['renewal-failed TIMEOUT', 'renewed']);
});

it('a replaced lease is revoked as soon as a slow listener has switched to the new one', async () => {
  const { clock, session, user, users, rotate } = await leasedUser({ revokeAfterMs: 1000 });
  onTestFinished(() => session.close());
  user.onChange(() => clock.sleep(5000));
  await rotate();
  await clock.advance(4900);
  expect([...users]).toEqual(['user-1', 'user-2']);
  await clock.advance(1200);
  expect([...users]).toEqual(['user-2']);
});

import { describe, expect, it } from 'vitest';
import { appRole, openSession, VaultClient } from '../../../src/index.ts';
import { failure } from '../../support/failure.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

const login = () => appRole({ roleId: 'app', secretId: 'right' });

function behindGateway(status = 404) {
  const clock = new VirtualClock();
  const fake = createFakeVault();
  fake.seed({ approle: { app: { role_id: 'app', secret_id: 'right', token_ttl: '90s' } } });
  const reject = scriptedTransport(() => ({
    status,
    body: 'no route',
    headers: { 'content-type': 'text/plain' },
  }));
  const gateway = { hasRoute: false };
  const vault = new VaultClient({
    address: fake.url,
    transport: request => (gateway.hasRoute ? fake.transport : reject)(request),
    clock,
    random: () => 0.5,
  });
  /** Removes the route for this time, and then lets the session retry. */
  async function outage(ms: number): Promise<void> {
    gateway.hasRoute = false;
    await clock.advance(ms);
    gateway.hasRoute = true;
    await clock.advance(5000);
  }
  return { vault, outage };
}

describe('behind a gateway without a route', () => {
  it('openSession waits for an explicit openWithinMs, and the session keeps its token later', async () => {
    const { vault, outage } = behindGateway();
    await using session = (
      await Promise.all([openSession(vault, login(), { openWithinMs: 20_000 }), outage(10_000)])
    )[0];
    const events = new Set<string>();
    session.onEvent(({ type }) => events.add(type));
    await outage(60_000);
    expect([...events]).toEqual(['renewal-failed', 'renewed']);
  });

  it('openSession waits by default if the address has served the client before', async () => {
    const { vault, outage } = behindGateway();
    await outage(0);
    await using _ = await openSession(vault, login());
    await using session = (await Promise.all([outage(10_000), openSession(vault, login())]))[1];
    expect(session.health().ready).toBe(true);
  });

  it('openSession throws PROTOCOL once openWithinMs has passed', async () => {
    const { vault, outage } = behindGateway();
    const [error] = await Promise.all([
      failure(openSession(vault, login(), { openWithinMs: 5000 })),
      outage(10_000),
    ]);
    expect(error.code).toBe('PROTOCOL');
  });

  it.each([
    ['by default', 404, login(), {}],
    ['with an interactive method', 404, { ...login(), loginMs: 60_000 }, {}],
    ['if the gateway denies access', 403, login(), { openWithinMs: 20_000 }],
  ])('openSession throws at once %s', async (_, status, method, options) => {
    const { vault } = behindGateway(status);
    expect((await failure(openSession(vault, method, options))).code).toBe('PROTOCOL');
  });
});

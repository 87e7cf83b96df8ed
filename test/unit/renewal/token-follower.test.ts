import { expect, it, onTestFinished } from 'vitest';
import { TokenFollower } from '../../../src/renewal/token-follower.ts';
import { renewingTokenLeftMs } from '../../../src/renewal/wait-for-replacement.ts';
import { appRole } from '../../../src/session/methods/approle-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';

const minute = 60_000;

async function followed(openWithinMs?: number) {
  const clock = new VirtualClock();
  const server = new ScriptedServer(clock);
  if (openWithinMs === 0) server.fault = () => ({ code: 'ECONNREFUSED' });
  const method = appRole({ roleId: server.roleId, secretId: 'canary-secret-id-1' });
  const session = await openSession(server.client(), method, { openWithinMs });
  onTestFinished(() => session.close());
  return { clock, server, session, binding: new TokenFollower(session, clock, () => {}).bind() };
}

it('TokenBinding reports the token that owns a lease as valid until it expires, even after a new login', async () => {
  const { clock, session, binding } = await followed();
  binding.requestFinished();
  await clock.advance(45 * minute);
  await session.login();
  expect([binding.outdated(), binding.works(), binding.leftMs()]).toEqual([true, true, 55 * minute]);
  await clock.advance(55 * minute);
  expect([binding.works(), session.health().ready]).toEqual([false, true]);
});

it('TokenBinding, which tracks the token that owns a lease, returns false from works() after the session closes', async () => {
  const { session, binding } = await followed();
  await session.close();
  expect([binding.works(), binding.leftMs()]).toEqual([false, 0]);
});

it('TokenBinding ties a lease to the token of the first login if it is created before that login', async () => {
  const { clock, server, session, binding } = await followed(0);
  await clock.settle();
  expect(binding.works()).toBe(false);
  server.fault = () => undefined;
  await session.login();
  expect([binding.works(), binding.outdated()]).toEqual([true, false]);
  await session.login();
  expect([binding.outdated(), binding.leftMs()]).toEqual([true, 60 * minute]);
});

const expiresAt = new Date(5000);

it.each([
  ['a renewal attempt has timed out', { state: 'degraded', reason: { code: 'TIMEOUT' }, expiresAt }, 4000],
  [
    'the server is sealed',
    { state: 'degraded', reason: { code: 'SEALED' }, nextAt: new Date(0), expiresAt },
    Infinity,
  ],
  ['no renewal is scheduled', { state: 'fresh', expiresAt }, Infinity],
  ['a token that never expires is being replaced', { state: 'renewing' }, Infinity],
])(
  'renewingTokenLeftMs returns the remaining token TTL only during a renewal, otherwise Infinity (%s)',
  (_, health, leftMs) => {
    expect(renewingTokenLeftMs({ health: () => health }, 1000)).toBe(leftMs);
  },
);

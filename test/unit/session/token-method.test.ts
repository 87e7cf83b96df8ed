import { expect, it } from 'vitest';
import { openSession, tokenMethod, VaultClient } from '../../../src/index.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

it.each([
  ['stops being ready if the token has an expire_time', '2026-01-01T00:00:00.4Z', false],
  ['stays ready if the token never expires', null, true],
])('a session whose token lookup reports ttl: 0 %s', async (_, expire_time, ready) => {
  const clock = new VirtualClock();
  const transport = scriptedTransport(
    { body: { data: { ttl: 0, expire_time, renewable: false } } },
    { status: 403, body: { errors: ['permission denied', 'invalid token'] } },
  );
  const vault = new VaultClient({ address: 'http://node1:8200', transport, clock });
  await using session = await openSession(vault, tokenMethod('token'));
  await clock.advance(5000);
  expect(session.health().ready).toBe(ready);
});

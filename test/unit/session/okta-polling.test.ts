import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { okta } from '../../../src/session/methods/okta-method.ts';
import { openSession } from '../../../src/session/open-session.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { scriptedTransport } from '../http/scripted-transport.ts';

it('an okta login that completes without a number challenge leaves no timer', async () => {
  const clock = new VirtualClock();
  const auth = { client_token: 'token', lease_duration: 0, renewable: false };
  const transport = scriptedTransport({ body: { auth } });
  const vault = new VaultClient({ address: 'http://127.0.0.1:8200', transport, clock });
  const session = await openSession(vault, okta({ username: 'alice', password: 'canary', onChallenge() {} }));
  await session.close({ revoke: false });
  expect(clock.timers).toBe(0);
});

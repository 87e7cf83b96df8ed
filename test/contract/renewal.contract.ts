import { beforeAll, expect, it } from 'vitest';
import { openSession, type SessionEvent } from '../../src/index.ts';
import { userpass } from '../../src/session/methods/index.ts';
import { VirtualClock } from '../support/virtual-clock.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

let subject: ReadySubject;
beforeAll(async () => {
  subject = await sharedNode();
});

it('a session logs in after one renewal that is declined because the policies have changed', async () => {
  const { root } = subject;
  const mount = unique('people');
  const password = 'an example';
  await root.sys.auth.enable(mount, { type: 'userpass' });
  await root.write(`auth/${mount}/users/app`, { password, token_policies: ['app'], token_ttl: 1000 });
  const clock = new VirtualClock();
  const vault = subject.connect({ clock, random: () => 0 });
  await using session = await openSession(vault, userpass({ mount, username: 'app', password }));
  const events: SessionEvent[] = [];
  session.onEvent(event => events.push(event));
  await root.write(`auth/${mount}/users/app`, { token_policies: ['app', 'reports'] });
  await clock.advance(600_000);
  await expect.poll(() => events.length, { timeout: 30_000 }).toBeGreaterThan(1);
  expect(events.slice(0, 2)).toMatchObject([
    { type: 'renewal-failed', code: 'SERVER_ERROR' },
    { type: 'login', reason: 'renewal-refused', policies: expect.arrayContaining(['reports']) },
  ]);
});

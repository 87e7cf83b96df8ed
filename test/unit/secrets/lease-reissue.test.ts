// @module-tag heavy

import { describe, expect, it } from 'vitest';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { leasedUser } from '../../support/leased-user.ts';

describe('lease.reissue()', () => {
  it('replaces valid credentials once, however often it is called, and revokes the old ones', async () => {
    const { clock, user, users, events } = await leasedUser();
    await clock.advance(30_000);
    for (let call = 0; call < 5; call++) user.reissue();
    expect(user.usable).toBe(false);
    expect(await user.ready()).toMatchObject({ username: 'user-2' });
    user.reissue(); // A connection of the old user has failed late.
    await clock.advance(60_000);
    expect([...users]).toEqual(['user-2']);
    expect(events.map(({ type, code, stale }) => [type, code, stale])).toEqual([
      ['issued', undefined, undefined],
      ['lost', 'CREDENTIALS_REJECTED', true],
      ['issued', undefined, undefined],
      ['revoked', undefined, undefined],
    ]);
  });

  it('is ignored, not postponed, if the credentials are less than 30 s old', async () => {
    const { clock, user, server } = await leasedUser();
    await clock.advance(29_999);
    user.reissue();
    await clock.advance(60_000);
    expect([server.issued, user.usable]).toEqual([1, true]);
  });

  it('is rate limited to a burst of ten replacements, then one per five minutes, and allows a new burst after a pause', async () => {
    const { clock, user, server } = await leasedUser();
    async function replacementsIn(minutes: number): Promise<number> {
      const before = server.issued;
      for (let call = 0; call < minutes * 4; call++) {
        await clock.advance(15_000);
        user.reissue();
      }
      await clock.advance(0);
      return server.issued - before;
    }
    expect(await replacementsIn(5)).toBe(10);
    expect(await replacementsIn(60)).toBe(12);
    await clock.advance(3_000_000);
    expect(await replacementsIn(5)).toBe(10);
  });

  it('during an outage gets new credentials within 30 s of the recovery, without a second call', async () => {
    const { clock, user, server } = await leasedUser();
    await clock.advance(30_000);
    server.isDown = true;
    user.reissue();
    await clock.advance(600_000);
    server.isDown = false;
    await clock.advance(30_000);
    expect([user.data.username, user.usable]).toEqual(['user-2', true]);
  });

  describe.each(['creds', 'static-creds'])('of %s keeps the cause in each timeout', kind => {
    it.each([
      ['is down', { isDown: true }, /ECONNREFUSED/],
      ['hangs', { latencyMs: 100_000 }, /http\S+ has not responded/],
    ])('if the server %s', async (_, failure, cause) => {
      const { fake, clock, server, session } = await leasedUser();
      fake.stubEngine('engine', () => ({
        data: { password: 'a' },
        ...(kind === 'creds' && { lease: { ttl: '1h' } }),
      }));
      const messages: unknown[] = [];
      const leases = new LeaseSet(session.vault.withToken(fake.keys.root), {
        onEvent: ({ type, message }) => type === 'issue-failed' && messages.push(message),
      });
      const user = await leases.issue(`engine/${kind}/app`);
      await clock.advance(30_000);
      Object.assign(server, failure);
      user.reissue();
      const ready = user.ready({ timeoutMs: 5000 }).catch(error => error);
      await clock.advance(61_000);
      await leases.close({ revoke: false });
      const message = expect.stringMatching(cause);
      expect([await ready, messages[0]]).toMatchObject([
        { code: 'TIMEOUT', message, cause: { message } },
        message,
      ]);
    });
  });

  it('does nothing after revoke()', async () => {
    const { clock, user, server, events } = await leasedUser();
    await clock.advance(30_000);
    await user.revoke();
    user.reissue();
    await clock.advance(1000);
    expect([server.issued, events.at(-1)?.type]).toEqual([1, 'revoked']);
  });
});

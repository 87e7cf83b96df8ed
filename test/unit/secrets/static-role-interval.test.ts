import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { PausingClock } from '../../model/credentials/pausing-clock.ts';
import { createFakeVault } from '../../support/fakes.ts';

/** Follows a role that rotates after an hour. `reads` has the minute of each read after the first. */
async function following(fields: object, staticRoleIntervalMs?: number) {
  const fake = createFakeVault({ seed: 1 });
  const clock = new PausingClock(fake);
  const reads: number[] = [];
  fake.stubEngine('ldap', () => {
    const seconds = Math.round(clock.monotonicMs() / 1000);
    const hours = Math.floor(seconds / 3600);
    if (seconds > 0) reads.push(Math.round(seconds / 60));
    const last_vault_rotation = new Date(hours * 3_600_000).toISOString();
    return { data: { password: `p${hours}`, ttl: 3600 - (seconds % 3600), last_vault_rotation, ...fields } };
  });
  const vault = new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    clock,
  });
  const user = await new LeaseSet(vault, { staticRoleIntervalMs }).issue('ldap/static-cred/app');
  const changes: unknown[] = [];
  user.onChange(({ password }) => void changes.push(password));
  return { clock, user, reads, changes };
}

const scheduled = { rotation_schedule: '0 * * * *' };

it.each([
  [{}, undefined, [5, 10, 15, 20, 25, 30, 34, 39, 44, 49, 54, 59, 60, 65]],
  [{}, 25 * 60_000, [25, 50, 60]],
  [{}, Number.POSITIVE_INFINITY, [60]],
  [scheduled, Number.POSITIVE_INFINITY, [60]],
  [{ rotated_on_read: true }, undefined, [60]],
  [{ ...scheduled, rotated_on_read: false }, undefined, [60]],
  [{ rotated_on_read: false }, 25 * 60_000, [25, 50, 60]],
])('a role with %j and the interval %d is read in the minutes %j', async (fields, intervalMs, minutes) => {
  const { clock, reads, changes } = await following(fields, intervalMs);
  await clock.advance(67 * 60_000);
  expect([reads, changes]).toEqual([minutes, ['p1']]);
});

it('ready({ verify: true }) still reads the role, and another rotated_on_read is no change', async () => {
  const fields = { rotated_on_read: true };
  const { clock, user, reads, changes } = await following(fields);
  fields.rotated_on_read = false;
  await clock.advance(60_000);
  await user.ready({ verify: true });
  await clock.advance(60_000);
  expect([reads, changes]).toEqual([[1], []]);
});

it.each([0, 300, -1, Number.NaN, false, '1h'])('the interval %j is rejected', async value => {
  await expect(following({}, value as number)).rejects.toThrow(/staticRoleIntervalMs.*Infinity/);
});

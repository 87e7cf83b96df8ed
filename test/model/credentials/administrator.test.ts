// @module-tag heavy

import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { Chance } from '../fake/chance.ts';
import { Administrator, changes, changesOn } from './administrator.ts';
import { startPassiveService } from './passive-service.ts';
import { PausingClock } from './pausing-clock.ts';

const runs = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 6);
const first = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);

async function setUp(seed: number, hasSchedules: boolean) {
  const chance = new Chance(seed);
  const startMs = Date.UTC(2030, 0, 1) + chance.below(120_000);
  const fake = createFakeVault({
    seed,
    flavor: hasSchedules ? 'vault-2.0' : 'openbao-2.7',
    now: () => startMs,
  });
  const clock = new PausingClock(fake);
  const passwords = new Map<string, string>();
  fake.onDatabaseUser(event => {
    if (event.type === 'revoke') passwords.delete(event.username);
    else if ('password' in event && event.password) passwords.set(event.username, event.password);
  });
  const reads: string[] = [];
  const transport: typeof fake.transport = request => {
    if (request.path.includes('/static-creds/')) reads.push(request.path);
    return fake.transport(request);
  };
  const vault = new VaultClient({ address: fake.url, transport, clock, random: () => chance.next() });
  const root = vault.withToken(fake.keys.root);
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.sys.mounts.enable('database', { type: 'database' });
  await root.write('database/config/shop', {
    plugin_name: 'postgresql-database-plugin',
    connection_url: 'postgresql://db.invalid/shop',
    allowed_roles: '*',
  });
  const administrator = new Administrator(root, 'shop');
  await administrator.createRoles(hasSchedules);
  return { chance, clock, vault, administrator, passwords, reads };
}

it.each(Array.from({ length: runs }, (_, index) => first + index))(
  "a passive service keeps working credentials through an administrator's changes (seed %i)",
  async seed => {
    const hasSchedules = seed % 3 !== 0;
    const { chance, clock, vault, administrator, passwords } = await setUp(seed, hasSchedules);
    await clock.advance(chance.below(240_000));
    await using service = await startPassiveService(vault, administrator, hasSchedules);
    const workedMs = new Map(service.consumers.map(({ role }) => [role, clock.nowMs()]));
    const changedMs = new Map<string, number[]>();
    const all = changesOn(hasSchedules);
    for (const change of chance.some(all, all.length)) {
      await administrator.apply(change);
      const [changed] = changes[change]!;
      changedMs.set(changed, [...(changedMs.get(changed) ?? []), clock.nowMs()]);
      for (let seconds = chance.below(chance.pick([20, 600])); seconds > 0; seconds--) {
        await clock.advance(1000);
        for (const { role, login, ready } of service.consumers) {
          // Not always, because `ready` makes the set catch up, which it also has to do by itself.
          const { username, password } = chance.odds(0.01) ? await ready() : login;
          if (passwords.get(username) === password) workedMs.set(role, clock.nowMs());
          const sinceMs = workedMs.get(role)!;
          // The service has five minutes to learn of a change to a static role.
          const learnedMs = (changedMs.get(role)?.findLast(atMs => atMs <= sinceMs) ?? 0) + 300_000;
          if (clock.nowMs() > (role === 'dynamic' ? sinceMs : Math.max(sinceMs + 10_000, learnedMs)))
            expect.fail(
              `the ${role} password has been rejected for ${clock.nowMs() - sinceMs} ms, after ${change}`,
            );
        }
      }
    }
    expect([...service.events]).toEqual(['renewed']);
  },
);

it('a daily rotation reaches a passive service within 10 s, with fewer than 20 reads in any hour', async () => {
  const { clock, vault, administrator, reads } = await setUp(1, true);
  for (const change of changesOn(true).filter(name => /longer|daily/.test(name)))
    await administrator.apply(change);
  await clock.advance(22.5 * 3_600_000);
  await using service = await startPassiveService(vault, administrator, true);
  const counts: Record<string, number[]> = { period: [], schedule: [] };
  for (let hour = 0; hour < 5; hour++) {
    await clock.advance(3_600_000);
    for (const role in counts) counts[role]!.push(reads.filter(path => path.endsWith(role)).length);
    reads.length = 0;
  }
  const gapsMs = service.consumers.flatMap(consumer => consumer.gapsMs);
  expect(Math.max(...Object.values(counts).flat())).toBeLessThan(20);
  expect(gapsMs.map(ms => ms < 10_000)).toEqual([true, true]);
});

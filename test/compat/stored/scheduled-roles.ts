/** A fixture whose static role has a `rotation_schedule`, and the snapshots and events that a release derived from it. */
import { setImmediate } from 'node:timers/promises';
import { expect } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { createFakeVault, type FakeVault, type SeedFixture } from '../../../src/testing/index.ts';
import { seededCluster } from './fake.ts';
import { ndjson, testSamples } from './samples.ts';

const role = 'database/static-creds/nightly';

async function serverWith(fixture: SeedFixture): Promise<{ fake: FakeVault; root: VaultClient }> {
  const fake = createFakeVault({ flavor: 'vault-2.0', seed: 7, now: () => Date.UTC(2030, 0, 1) });
  await fake.seed(fixture);
  const { url: address, transport, keys, clock } = fake;
  return { fake, root: new VaultClient({ address, transport, token: keys.root, clock: clock.forClient }) };
}

async function expectContents(root: VaultClient): Promise<void> {
  // The fixture declares `secret/` as KV v1, in place of a dev server's KV v2.
  expect((await root.read('secret/app/db')).data).toEqual({ password: "Zoë's horse" });
  expect((await root.read('database/static-creds/daily')).data).toMatchObject({ rotation_period: 86_400 });
  const { data } = await root.read(role);
  expect(data).toMatchObject({ rotation_schedule: '30 2 * * mon-fri', rotation_window: 7200 });
  expect(data).not.toHaveProperty('rotation_period');
}

testSamples('scheduleFixtures', 'seeds the fake with its roles and secrets', async ({ path }, { json }) => {
  await expectContents((await serverWith(json(path))).root);
});

testSamples(
  'fakeScheduleSnapshots',
  'is restored, and its role rotates on schedule',
  async (sample, { at }) => {
    const { path, flavor, keys: shares, rootToken, password } = sample;
    const { fake, vault } = seededCluster({ flavor, seed: 3, nodes: 1 });
    await restoreSnapshot(vault, fileSource(at(path)), {
      force: true,
      allowDowntime: true,
      shares,
      restart: ({ id }) => fake.restart(id),
    });
    const root = vault.withToken(rootToken);
    await expectContents(root);
    fake.clock.advance(Date.parse('2030-01-01T02:29:00Z') - fake.clock.now());
    expect((await root.read(role)).data).toMatchObject({ password });
    fake.clock.advance('2m');
    expect((await root.read(role)).data).not.toMatchObject({ password });
  },
);

testSamples('scheduledRoleEvents', 'a scheduled role emits the same events', async ({ path }, files) => {
  const { fake, root } = await serverWith(files.json('fixture.json'));
  const events: unknown[] = [];
  const leases = new LeaseSet(root, { onEvent: event => events.push(event) });
  await leases.issue(role);
  // The schedule rotates the password after 150 minutes, and an administrator does so 10 minutes later.
  for (let minute = 0; minute < 170; minute++) {
    if (minute === 160) await root.write('database/rotate-role/nightly', {});
    fake.clock.advance('1m');
    await setImmediate();
  }
  await leases.close();
  expect(JSON.parse(JSON.stringify(events))).toMatchObject(ndjson(files.text(path)));
});

/** A fixture whose static role has a `rotation_schedule`, and what a release derived from it with seed 7. */
import { setImmediate } from 'node:timers/promises';
import { expect } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { restoreSnapshot } from '../../../src/lifecycle/index.ts';
import { fileSource } from '../../../src/node/index.ts';
import { LeaseSet } from '../../../src/secrets/index.ts';
import { createFakeVault, type FakeFlavor, type FakeVault } from '../../../src/testing/index.ts';
import { seededCluster } from './fake.ts';
import { ndjson, type StoredFiles, testSamples } from './samples.ts';

const role = 'database/static-creds/nightly';

async function seededServer(
  flavor: FakeFlavor,
  { json }: StoredFiles,
): Promise<{ fake: FakeVault<FakeFlavor>; root: VaultClient }> {
  const fake = createFakeVault({ flavor, seed: 7, now: () => Date.UTC(2030, 0, 1) });
  await fake.seed(json('fixture.json'));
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

const tasks: Readonly<Record<string, (fake: FakeVault<FakeFlavor>) => void>> = {
  'the fixture': () => {},
  'a week in one step': ({ clock }) => clock.advance('7d'),
  'three rotations that a listener sees': fake => {
    fake.onDatabaseUser(() => {});
    for (const step of ['1d', '1d', '1d'] as const) fake.clock.advance(step);
  },
};

testSamples(
  'seededSchedules',
  'the fake gives the same password, rotation time and id for a seed after each task',
  async ({ name: flavor, ids }, files) => {
    for (const [name, [password, last_vault_rotation, accessor]] of Object.entries<string[]>(ids)) {
      const { fake, root } = await seededServer(flavor, files);
      tasks[name]!(fake);
      expect((await root.read(role)).data, `after ${name}`).toMatchObject({ password, last_vault_rotation });
      expect((await root.auth.token.create({})).accessor, `after ${name}`).toBe(accessor);
      await expectContents(root);
    }
  },
);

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
  const { fake, root } = await seededServer('vault-2.0', files);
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

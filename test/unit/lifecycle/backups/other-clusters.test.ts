import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { findGoodBackup } from '../../../../src/lifecycle/backups/find-good-backup.ts';
import { takeBackup } from '../../../../src/lifecycle/backups/take-backup.ts';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { MemoryStore } from '../memory-store.ts';

it('the backup of an empty cluster that replaced a lost one is not chosen silently', async () => {
  const clock = new VirtualClock(0);
  const connect = (seed: number): VaultClient => {
    const fake = createFakeVault({ seed, storage: 'raft' });
    return new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root, clock });
  };
  const store = new MemoryStore();
  const used = connect(1);
  await used.sys.policies.write('app', 'path "app" { capabilities = ["read"] }');
  const lost = await takeBackup(used, store);
  await clock.advance(1000);
  const empty = await takeBackup(connect(2), store);

  const error = await failure(findGoodBackup(store));
  expect(error.message).toMatch(
    new RegExp(`^clusterId: .*${empty.clusterId}.*may be an empty.*${lost.clusterId}`),
  );
  for (const manifest of [lost, empty])
    expect(await findGoodBackup(store, { clusterId: manifest.clusterId })).toEqual({
      manifest,
      passedOver: [],
    });

  await clock.advance(1000);
  const restored = await takeBackup(used, store);
  expect(await findGoodBackup(store)).toMatchObject({
    manifest: restored,
    nextSteps: [expect.stringContaining(`also has cluster ${empty.clusterId}`)],
  });
});

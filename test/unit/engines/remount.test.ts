import { expect, it, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { remount } from '../../../src/engines/admin/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { movingClock } from '../../support/moving-clock.ts';

const move = { from: 'secret', to: 'moved', timeoutMs: 5000 };

function serverReporting(status: string, times: number): VaultClient {
  const fake = createFakeVault();
  fake.faults
    .on({ path: 'sys/remount/status/*' })
    .respond(200, { data: { migration_info: { status } } })
    .times(times);
  return new VaultClient({
    address: fake.url,
    transport: fake.transport,
    token: fake.keys.root,
    clock: movingClock(fake),
  });
}

it('remount calls onProgress while the status is in-progress', async () => {
  const onProgress = vi.fn();
  await remount(serverReporting('in-progress', 3), { ...move, onProgress });
  expect(onProgress).toHaveBeenCalledTimes(3);
});

it.each([
  ['failure', 'SERVER_ERROR'],
  ['in-progress', 'NOT_CONVERGED'],
])('a remount whose status stays %s throws %s', async (status, code) => {
  await expect(remount(serverReporting(status, 1000), move)).rejects.toMatchObject({ code });
});

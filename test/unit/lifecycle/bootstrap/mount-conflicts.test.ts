import { expect, it } from 'vitest';
import { failure } from '../../../support/failure.ts';
import { runningServers } from './servers.ts';

it('bootstrapCluster does not take an existing engine of another type for the KV engine of its plan', async () => {
  const { root, run } = runningServers({ seed: 1, now: () => Date.UTC(2030, 0, 1) });
  await root.sys.mounts.enable('apps', { type: 'transit' });
  const { message } = await failure(run({ mounts: { apps: { type: 'kv' } } }));
  expect(message).toContain('apps/ is of type transit, not kv');
});

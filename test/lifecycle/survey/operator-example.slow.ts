import { it, onTestFinished } from 'vitest';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { operate } from './operator-example.ts';

it('07-operator does every job on the fake and prints no secret', { timeout: 240_000 }, async () => {
  await using cluster = createFakeCluster({ timing: { heartbeatMs: 100, electionMs: 100 } });
  await cluster.listen();
  const { rootToken: token, keys } = cluster.initAndUnseal();
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  await operate({
    folder,
    token,
    addresses: cluster.nodes.map(({ url }) => url),
    keys: keys.slice(0, 3),
    sealAll: () => cluster.nodes.map(({ id }) => cluster.restart(id)),
  });
});

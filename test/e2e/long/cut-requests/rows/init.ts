import { join } from 'node:path';
import { expect } from 'vitest';
import { bootstrapCluster } from '../../../../../src/lifecycle/index.ts';
import { keyFile } from '../../../../../src/node/index.ts';
import { expectHealthy, wipe } from '../expect-healthy.ts';
import { hasLogged } from '../plain-node.ts';
import { type Row, settle, timeoutMs } from '../row.ts';

export const init: Row = {
  request: 'init',
  cluster: { members: 0 },
  async run(cell) {
    const { cluster, aim, note } = cell;
    const { first, folder } = cluster.servers;
    // The first node has no followers yet, so its log aims the kill.
    const hasBegun = (): boolean => hasLogged(first, 'security barrier initialized');
    const cut = cluster.cut({
      ...aim,
      request: /^(PUT|POST) \/v1\/sys\/init$/,
      when: aim.fault === 'kill' ? hasBegun : undefined,
    });
    const keyStore = await keyFile(join(folder, 'keys.json'));
    const plan = {
      init: { secret_shares: 3, secret_threshold: 2 },
      keyStore,
      autopilot: { server_stabilization_time: '1s' },
    };
    const bootstrap = () => settle(cell, bootstrapCluster(cluster.clients(cut), plan, { timeoutMs }));
    let { error } = await bootstrap();
    await cut.over();
    const isTorn = hasBegun() && !hasLogged(first, 'root token generated');
    note(
      `between two writes: ${isTorn ? 'yes, the log has the barrier and no' : 'no, the log has the'} root token`,
    );

    if (cut.killed !== undefined) {
      expect(error?.message).toContain('It is unknown whether the node was initialized');
      // A node that has its barrier and no seal configuration runs, but fails the status request that `start` waits for.
      await cut.killed.start().catch(() => note('its seal status fails'));
      ({ error } = await bootstrap());
    }
    if (error !== undefined) {
      expect(await keyStore.load()).toBeUndefined();
      // For a node without a seal configuration, only the manual says so.
      expect(error.message).toMatch(/move its data directory aside|no seal configuration found/);
      await wipe(first);
      expect((await bootstrap()).error).toBeUndefined();
    }
    const { keys = [], root_token: token = '' } = (await keyStore.load()) ?? {};
    cluster.servers.hide(...keys, token);
    await expectHealthy(cluster, keys, { token });
  },
};

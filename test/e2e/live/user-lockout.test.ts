import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('an auth method', flavor => {
  it('accepts user_lockout_config, and reads it back as user_lockout_*', { timeout: 60_000 }, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const { rootToken } = await initAndUnseal(cluster);
    const { auth } = new VaultClient({ address: cluster.first.address, token: rootToken }).sys;
    await auth.enable('people', { type: 'userpass' });
    const times = { lockout_duration: '10m', lockout_counter_reset_duration: 300 };
    await auth.tune('people', {
      user_lockout_config: { lockout_threshold: 4, lockout_disable: false, ...times },
    });
    const settings = {
      user_lockout_threshold: 4,
      user_lockout_duration: 600,
      user_lockout_counter_reset_duration: 300,
      user_lockout_disable: false,
    };
    expect(await auth.readTune('people')).toMatchObject(settings);
    expect((await auth.list())['people/']?.config.user_lockout_config).toEqual(settings);
  });
});

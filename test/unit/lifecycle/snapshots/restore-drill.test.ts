import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { restoreDrill } from '../../../../src/lifecycle/snapshots/restore-drill.ts';
import { saveSnapshot } from '../../../../src/lifecycle/snapshots/save-snapshot.ts';
import { createFakeCluster } from '../../../../src/testing/index.ts';
import { movingClock } from '../../../support/moving-clock.ts';
import { MemoryStore } from '../memory-store.ts';

it('restoreDrill waits for a server that is still down when restart() returns', async () => {
  const origin = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1 });
  const { rootToken, keys } = origin.initAndUnseal();
  const { url: address } = origin.node('node1');
  const store = new MemoryStore();
  const vault = new VaultClient({ address, transport: origin.transport, token: rootToken });
  await saveSnapshot(vault, store.put('a'));

  const sandbox = createFakeCluster({ flavor: 'openbao-2.7', nodes: 1 });
  let backMs = 0;
  const transport: Transport = async request => {
    if (sandbox.clock.now() < backMs) throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
    return await sandbox.transport(request);
  };
  const { url } = sandbox.node('node1');
  const node = {
    id: 'node1',
    vault: new VaultClient({ address: url, transport, clock: movingClock(sandbox) }),
    async restart() {
      sandbox.restart('node1');
      backMs = sandbox.clock.now() + 20_000;
    },
  };
  const report = await restoreDrill({
    source: store.files.get('a') as Uint8Array,
    start: async () => ({ nodes: [node], stop: async () => {} }),
    shares: keys.slice(0, 3),
    login: one => one.withToken(rootToken),
    canary: async one => (await one.auth.token.lookupSelf()).policies.includes('root'),
  });
  expect(report.steps.map(({ step }) => step)).toContain('restart');
  expect(report.nextSteps).toEqual([
    expect.stringContaining('keep its key shares (3 of 5 unseal shares, generation '),
    expect.stringContaining('did not get 2 of the 5 shares'),
    expect.stringContaining('lastDrillAt'),
  ]);
});

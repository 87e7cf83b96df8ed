import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { initCluster } from '../../../../src/lifecycle/bootstrap/init-cluster.ts';
import { rekeyCluster } from '../../../../src/lifecycle/index.ts';
import { keyFile } from '../../../../src/node/keys/index.ts';
import { unsealNode } from '../../../../src/seal/unseal-node.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { movingClock } from '../../../support/moving-clock.ts';

it('a keyFile passed as "onKeys" reserves disk space before init and rekey generate keys', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'reserved-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const fake = createFakeVault({ state: 'uninitialized' });
  const reserved = new Set<string>();
  const vault = new VaultClient({
    address: fake.url,
    clock: movingClock(fake),
    transport(request) {
      if (request.method !== 'GET' && /sys\/init|\/update/.test(request.path))
        for (const name of readdirSync(folder))
          if (statSync(join(folder, name)).size === 1 << 16) reserved.add(name.split('.')[0] as string);
      return fake.transport(request);
    },
  });
  const scheme = { secret_shares: 3, secret_threshold: 2 };
  const first = await keyFile(join(folder, 'first'));
  const { keys, root_token } = await initCluster({ id: 'node1', vault }, scheme, { onKeys: first });
  await unsealNode(vault, keys);
  const onKeys = await keyFile(join(folder, 'second'));
  await rekeyCluster(vault.withToken(root_token), { backup: false, ...scheme, shares: keys, onKeys });
  expect([...reserved]).toEqual(['first', 'second']);
  expect(readdirSync(folder)).toEqual(['first', 'second']);
});

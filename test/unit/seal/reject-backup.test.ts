import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { migrateSeal, rekeyCluster } from '../../../src/lifecycle/index.ts';

it.for([
  ['rekeyCluster', rekeyCluster, { secret_shares: 3, secret_threshold: 2, onKeys() {} }],
  ['migrateSeal', migrateSeal, { from: 'shamir', to: 'transit', restart() {} }],
] as const)('%s rejects a backup that it would not take, and accepts false', async ([, procedure, plan]) => {
  const reached = new AbortController();
  const vault = new VaultClient({
    address: 'http://127.0.0.1:8200',
    token: 'token',
    async transport() {
      reached.abort();
      throw new Error('unreachable');
    },
  });
  const run = (backup: unknown) =>
    procedure(
      (procedure === migrateSeal ? [{ id: 'node1', vault }] : vault) as never,
      { ...plan, shares: [], backup } as never,
      { signal: reached.signal },
    );
  await expect(run({ save() {} })).rejects.toMatchObject({ where: 'plan.backup' });
  expect(reached.signal.aborted).toBe(false);
  await expect(run(false)).rejects.toThrow();
  expect(reached.signal.aborted).toBe(true);
});

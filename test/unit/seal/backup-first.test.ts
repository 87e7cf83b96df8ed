import { describe, expect, it, vi } from 'vitest';
import { migrateSeal, rekeyCluster, type SealMigrationPlan } from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { MemoryStore } from '../lifecycle/memory-store.ts';
import { failWith, interceptedCluster } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

const scheme = { secret_shares: 3, secret_threshold: 2 };
const snapshotsIn = async (store: MemoryStore) => (await store.list()).filter(name => name.endsWith('.snap'));

describe('rekeyCluster', () => {
  it('needs no backup for recovery shares', async () => {
    const { vault, keys: shares } = interceptedCluster({ nodes: 1, seal: { type: 'transit' } });
    expect((await rekeyCluster(vault, { ...scheme, shares, keyStore: memoryStore() })).valid).toBe('new');
  });

  it('takes its backup before it rotates the keyring for compromised shares', async () => {
    const { vault, keys: shares, intercept } = interceptedCluster({ nodes: 1 });
    const backup = new MemoryStore();
    const atRotation: string[][] = [];
    intercept(/^P.*sys\/rotate(?:\/keyring)?$/, async send => {
      atRotation.push(await snapshotsIn(backup));
      return await send();
    });
    await rekeyCluster(vault, { ...scheme, shares, keyStore: memoryStore(), backup, compromised: true });
    expect(atRotation).toEqual([[expect.stringMatching(/^before-rekey\./)]]);
    expect(await snapshotsIn(backup)).toEqual(atRotation[0]);
  });

  it('sends no share if the backup fails, and goes on with "backup: false"', async () => {
    const { vault, keys: shares, intercept, sent } = interceptedCluster({ nodes: 1 });
    intercept(/snapshot$/, failWith(403, 'permission denied'));
    const plan = { ...scheme, shares, keyStore: memoryStore() };
    const { message } = await failure(rekeyCluster(vault, { ...plan, backup: new MemoryStore() }));
    expect([message, sent(/update$/)]).toEqual([expect.stringContaining('set "backup" to false'), []]);
    expect((await rekeyCluster(vault, { ...plan, backup: false })).valid).toBe('new');
  });
});

describe('migrateSeal', () => {
  function site() {
    const { fake, vault, keys: shares } = interceptedCluster();
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    const restart = vi.fn(({ id }: { id: string }) => fake.restart(id, { seal: { type: 'transit' } }));
    const migrate = (backup?: SealMigrationPlan['backup']) =>
      migrateSeal(nodes, { from: 'shamir', to: 'transit', shares, restart, backup: backup as never });
    return { restart, migrate };
  }

  it('restarts no node without "backup"', async () => {
    const { restart, migrate } = site();
    expect(await failure(migrate())).toMatchObject({ code: 'INVALID_INPUT', where: 'backup' });
    expect(restart).not.toHaveBeenCalled();
  });

  it('takes one backup before the first restart, and none when it is resumed', async () => {
    const { restart, migrate } = site();
    const backup = new MemoryStore();
    const working = restart.getMockImplementation() as (node: { id: string }) => void;
    restart.mockImplementationOnce(working).mockImplementationOnce(() => {
      throw new Error('ssh: no route to host');
    });
    await expect(migrate(backup)).rejects.toThrow('no route to host');
    const first = await snapshotsIn(backup);
    expect(first).toEqual([expect.stringMatching(/^before-migration\./)]);
    expect((await migrate(backup)).shares).toBe('recovery');
    expect(await snapshotsIn(backup)).toEqual(first);
  });

  it('takes a backup in a first run, although a standby was already restarted with the new seal', async () => {
    const { restart, migrate } = site();
    const backup = new MemoryStore();
    restart({ id: 'node3' });
    await migrate(backup);
    expect(await snapshotsIn(backup)).toEqual([expect.stringMatching(/^before-migration\./)]);
  });
});

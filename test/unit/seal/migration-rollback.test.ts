import { describe, expect, it } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { migrateSeal, unsealNode } from '../../../src/lifecycle/index.ts';
import type { FakeFlavor } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';

type Seal = 'shamir' | 'transit';

function site(flavor: FakeFlavor, first: Seal) {
  const { fake, shares, token, allNodes } = unsealedCluster({ flavor, seed: 1, seal: { type: first } });
  const nodes = allNodes({ token });
  /** `before` runs before each restart, and learns whether that configures the transit seal. */
  const migrate = (from: Seal, to: Seal, before: (id: string, hasTransit: boolean) => void = () => {}) =>
    migrateSeal(nodes, {
      backup: false,
      from,
      to,
      shares,
      restart({ id }, { keepPreviousSeal }) {
        before(id, to === 'transit' || keepPreviousSeal);
        const previousSeal = keepPreviousSeal && from !== 'shamir' ? { type: from } : undefined;
        fake.restart(id, { seal: { type: to }, previousSeal });
      },
    });
  return {
    fake,
    nodes,
    shares,
    migrate,
    stopAfter: (restarts: number, from: Seal, to: Seal, atStop = (_id: string): void => {}) => {
      let left = restarts;
      const stop = (id: string): void => {
        if (left-- > 0) return;
        atStop(id);
        throw new Error('ssh: connection lost');
      };
      return expect(migrate(from, to, stop)).rejects.toThrow('connection lost');
    },
    async expectSeal(type: Seal) {
      for (const { vault } of nodes)
        expect(await vault.sys.sealStatus()).toMatchObject({ type, sealed: false, migration: false });
    },
  };
}

describe('migrateSeal that fails', () => {
  const warning = /"seal migration initiated".* can no longer decrypt their root key/;

  it('says what can be lost if no node takes over after the step-down, also on a rerun', async () => {
    const { fake, migrate } = site('openbao-2.7', 'shamir');
    const migration = migrate('shamir', 'transit', id => {
      if (id === 'node3') fake.faults.on({ path: /step-down/ }).respond(204);
    });
    expect((await failure(migration)).message).toMatch(warning);
    fake.partition(['node1'], ['node2'], ['node3']);
    fake.clock.advance(30_000);
    expect((await failure(migrate('shamir', 'transit'))).message).toMatch(warning);
  });

  it.each([
    ['before the step-down', 'node3', 1],
    ['after every node has the migrated keys', 'node2', 2],
  ])('does not say so %s', async (_, failing, nth) => {
    const { fake, migrate } = site('openbao-2.7', 'transit');
    let restarts = 0;
    const migration = migrate('transit', 'shamir', id => {
      if (id === failing && ++restarts === nth) throw new VaultError('NOT_CONVERGED', 'deployment failed');
    });
    const { message } = await failure(migration);
    expect(message).toContain('The migration is unfinished');
    expect(message).not.toMatch(warning);
    expect(fake.leader()).toBeDefined();
  });
});

for (const flavor of ['openbao-2.7', 'vault-2.0'] as const)
  describe(`migrateSeal on ${flavor}`, heavyUnless(flavor === 'openbao-2.7'), () => {
    describe.each([
      ['shamir', 'transit'],
      ['transit', 'shamir'],
    ] as const)('rolls back a migration from %s to %s', (from, to) => {
      it.each([1, 2, 3])('that stopped after %i node restarts', async restarts => {
        const { migrate, stopAfter, expectSeal } = site(flavor, from);
        await stopAfter(restarts, from, to);
        await migrate(to, from);
        await expectSeal(from);
      });

      it('that stopped after the leader changed, and restarts the former leader first', async () => {
        const { fake, migrate, stopAfter } = site(flavor, from);
        const former = fake.leader()?.id;
        await stopAfter(2, from, to);
        const restarted: string[] = [];
        await migrate(to, from, id => restarted.push(id));
        expect(restarted[0]).toBe(former);
      });
    });

    it.each([0, 1])(
      'rolls back to Shamir without configuring the KMS if a node failed to start after %i successful restarts',
      async restarts => {
        const { fake, migrate, stopAfter, expectSeal } = site(flavor, 'shamir');
        await stopAfter(restarts, 'shamir', 'transit', id => fake.kill(id));
        const configured: boolean[] = [];
        await migrate('transit', 'shamir', (_, hasTransit) => configured.push(hasTransit));
        expect(configured).toEqual([false, false, false]);
        await expectSeal('shamir');
      },
    );

    it('on a rerun completes a rollback that failed because the "restart" callback threw for a node that is down', async () => {
      const { fake, migrate, stopAfter, expectSeal } = site(flavor, 'shamir');
      await stopAfter(0, 'shamir', 'transit', id => fake.kill(id));
      const rollback = migrate('transit', 'shamir', () => {
        throw new Error('ssh: no route to host');
      });
      await expect(rollback).rejects.toThrow('no route to host');
      await migrate('transit', 'shamir', (_, hasTransit) => expect(hasTransit).toBe(false));
      await expectSeal('shamir');
    });

    it('throws instead of rolling back if all nodes are sealed, so that the progress of the migration is unknown', async () => {
      const { fake, migrate } = site(flavor, 'shamir');
      for (const { id } of fake.nodes) fake.restart(id, { seal: { type: 'transit' } });
      await expect(migrate('transit', 'shamir')).rejects.toThrow('no active node shows how far that got');
    });

    async function migratedWithoutNode1() {
      const cluster = site(flavor, 'transit');
      const { fake, nodes, shares } = cluster;
      fake.kill('node1');
      for (const { id, vault } of nodes.slice(1)) {
        fake.restart(id, { previousSeal: { type: 'transit' } });
        // An OpenBao standby with a pending migration responds with 500 once it is unsealed.
        await unsealNode(vault, shares, { migrate: true }).catch(() => {});
      }
      fake.clock.advance(30_000);
      return cluster;
    }

    it('on a rerun restarts a node that missed the migration, with the previous seal and then without it', async () => {
      const { migrate, expectSeal } = await migratedWithoutNode1();
      const configured: boolean[] = [];
      await migrate('transit', 'shamir', (id, hasTransit) => id === 'node1' && configured.push(hasTransit));
      expect(configured).toEqual([false, true, false]);
      await expectSeal('shamir');
    });

    it('on a rerun keeps the previous seal configured for a node that missed the migration and has not caught up', async () => {
      const { fake, migrate } = await migratedWithoutNode1();
      fake.partition(['node1']);
      fake.restart('node1', { seal: { type: 'transit' } });
      const resumed = migrate('transit', 'shamir', (id, hasTransit) => {
        throw new Error(`restarts ${id} with transit: ${hasTransit}`);
      });
      await expect(resumed).rejects.toThrow(/^restarts node1 with transit: true$/);
    });

    it('on a rerun retries with the previous seal if the "restart" callback throws for a node that missed the migration', async () => {
      const { migrate, expectSeal } = await migratedWithoutNode1();
      let calls = 0;
      await migrate('transit', 'shamir', id => {
        if (id === 'node1' && ++calls === 1) throw new Error('the service failed to start');
      });
      await expectSeal('shamir');
    });

    it('reports both errors if a node that missed the migration starts neither with nor without the previous seal', async () => {
      const { migrate } = await migratedWithoutNode1();
      const resumed = migrate('transit', 'shamir', (_, hasTransit) => {
        if (hasTransit) throw new Error('ssh: no route to host');
      });
      await expect(resumed).rejects.toThrow(/node1 did not come back.*no route to host/);
    });
  });

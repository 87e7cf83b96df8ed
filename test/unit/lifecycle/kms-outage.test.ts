import { describe, expect, it, vi } from 'vitest';
import {
  askShares,
  rehearseShares,
  rekeyCluster,
  restoreSnapshot,
  takeBackup,
  type UpgradeOptions,
  unsealCluster,
  upgradeCluster,
  withRootToken,
} from '../../../src/lifecycle/index.ts';
import { failure } from '../../support/failure.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { memoryStore } from '../seal/memory-store.ts';
import { MemoryStore } from './memory-store.ts';

const challenge = { path: 'sys/storage/raft/bootstrap/challenge' };
const namesKms = { message: expect.stringMatching(/cannot use the KMS key/) };

describe.each(['openbao-2.7', 'vault-2.0'] as const)('on %s with auto-unseal', flavor => {
  function site() {
    const cluster = unsealedCluster({ flavor, seed: 1, seal: { type: 'transit' } });
    const { fake, vault } = cluster;
    const restarted: string[] = [];
    const restart = ({ id }: { readonly id: string }): void => {
      restarted.push(id);
      fake.restart(id);
    };
    return {
      ...cluster,
      restart,
      restarted,
      roll: (options?: UpgradeOptions) => upgradeCluster(vault, { restart }, options),
      async backUp() {
        const store = new MemoryStore();
        const { snapshot } = await takeBackup(vault, store);
        return () => store.read(snapshot);
      },
    };
  }

  describe('a rolling restart', () => {
    it('stops no node while the KMS is down, which its dry run reports as unchecked', async () => {
      const { fake, roll, restarted } = site();
      fake.faults.kms();
      expect((await roll({ planOnly: true })).unchecked).toEqual([expect.stringContaining('KMS')]);
      expect(await failure(roll())).toMatchObject(namesKms);
      expect(restarted).toEqual([]);
    });

    it.each(['no handler for route "transit/encrypt/k"', 'unsupported path', 'Vault is sealed'])(
      'stops no node if the KMS says: %s',
      async text => {
        const { fake, roll, restarted } = site();
        fake.faults
          .on(challenge)
          .respond(500, { errors: [`Error making API request.\n\nErrors:\n\n* ${text}`] });
        expect(await failure(roll())).toMatchObject(namesKms);
        expect(restarted).toEqual([]);
      },
    );

    it('goes on if the cluster itself lacks the path of that check', async () => {
      const { fake, roll } = site();
      fake.faults.on(challenge).respond(404, { errors: ['unsupported path'] });
      expect(await roll()).toMatchObject({ changed: true, unchecked: [expect.stringContaining('KMS')] });
    });

    it('stops no node if the check of the KMS gets no verdict', async () => {
      const { fake, roll, restarted } = site();
      fake.faults.on(challenge).respond(504, '');
      expect((await failure(roll())).message).toContain('may be unable to use its KMS');
      expect(restarted).toEqual([]);
    });

    it('goes on after a single failure of the KMS', async () => {
      const { fake, roll } = site();
      fake.faults.kms().times(1);
      expect(await roll()).toMatchObject({ changed: true, unchecked: [] });
    });

    it.each([403, 503])('goes on if a gateway blocks that check with %i, and says so', async status => {
      const { fake, roll } = site();
      fake.faults.on(challenge).respond(status, '');
      expect(await roll()).toMatchObject({ changed: true, unchecked: [expect.stringContaining('KMS')] });
    });

    it('can repair the seal, if it begins with a node that is down', async () => {
      const { fake, roll, restarted } = site();
      fake.faults.on(challenge).respond(500);
      fake.kill('node3');
      await roll({ takeOver: true });
      expect(restarted).toEqual(['node3', 'node2', 'node1']);
    });
  });

  it('a rekey completes after a single failure of the KMS at its verification', async () => {
    const { fake, vault, shares } = site();
    const onKeys = () => void fake.faults.kms().times(1);
    const { valid } = await rekeyCluster(vault, {
      backup: false,
      shares,
      secret_shares: 5,
      secret_threshold: 3,
      onKeys,
    });
    expect(valid).toBe('new');
  });

  describe('while the KMS is down', () => {
    it('no ceremony calls a share wrong, or stays pending', async () => {
      const { fake, vault, shares } = site();
      const outage = fake.faults.kms();
      const expected = { ...namesKms, code: 'SERVER_ERROR' };
      expect(await failure(rehearseShares(vault, shares))).toMatchObject(expected);
      expect(await failure(withRootToken(vault, shares, async () => {}))).toMatchObject(expected);
      outage.remove();
      expect((await rehearseShares(vault, shares)).wrong).toEqual([]);
      expect(await withRootToken(vault, shares, async () => 'done')).toBe('done');
    });

    it('the rerun of a finished rekey gives no verdict on either set', async () => {
      const { fake, vault, shares } = site();
      const plan = {
        backup: false as const,
        shares,
        secret_shares: 5,
        secret_threshold: 3,
        keyStore: memoryStore(),
      };
      await rekeyCluster(vault, plan);
      fake.faults.kms();
      expect(await failure(rekeyCluster(vault, plan))).toMatchObject(namesKms);
    });

    it('the verification of a rekey does not blame the new shares', async () => {
      const { fake, vault, shares } = site();
      const plan = {
        backup: false as const,
        shares,
        secret_shares: 5,
        secret_threshold: 3,
        onKeys: () => void fake.faults.kms(),
      };
      expect(await failure(rekeyCluster(vault, plan))).toMatchObject({ ...namesKms, code: 'SERVER_ERROR' });
      fake.faults.clear();
      expect((await rehearseShares(vault, shares)).wrong).toEqual([]);
    });

    it.each(['is down', 'has another key'])(
      'unsealCluster asks no holder to retype a share if it %s',
      async cause => {
        const { fake, vault, shares } = site();
        fake.seal('node3');
        const text = 'failed to decrypt encrypted stored keys';
        const errors = [`${text}: cipher: message authentication failed`];
        if (cause === 'is down') fake.faults.kms();
        else fake.faults.on({ path: 'sys/unseal' }).respond(400, { errors }).skip(2);
        const left = [...shares];
        const ask = vi.fn(async () => left.shift());
        const { message } = await failure(unsealCluster(vault, askShares({ threshold: 3, ask })));
        expect(message).toMatch(cause === 'is down' ? text : 'cannot decrypt its data');
        expect(ask).toHaveBeenCalledTimes(3);
      },
    );

    it.each([true, false])(
      'a rollback advises dropping no guard (rejectOtherCluster: %s)',
      async rejectOtherCluster => {
        const { fake, vault, backUp, restart } = site();
        const snapshot = await backUp();
        fake.faults.kms();
        for (const options of [{}, { restart }]) {
          const error = await failure(restoreSnapshot(vault, snapshot, { ...options, rejectOtherCluster }));
          expect(error).toMatchObject(namesKms);
          expect(error.message).not.toMatch(/"force"|leave out/);
        }
      },
    );

    it('a rollback suspects the KMS from its own download, if the check is blocked', async () => {
      const { fake, vault, backUp } = site();
      const snapshot = await backUp();
      fake.faults.kms();
      fake.faults.on(challenge).respond(403);
      expect((await failure(restoreSnapshot(vault, snapshot))).message).toContain(
        'may be unable to use its KMS',
      );
    });

    it('a forced restore goes on, and warns against a restart first', async () => {
      const { fake, vault, backUp } = site();
      const snapshot = await backUp();
      fake.faults.kms();
      expect((await restoreSnapshot(vault, snapshot, { force: true })).nextSteps[0]).toMatch(
        /^restart no node/,
      );
    });

    it("the fake's node does not start until the KMS is back", () => {
      const { fake } = site();
      const outage = fake.faults.kms();
      fake.restart('node3');
      expect(fake.trace().at(-1)).toMatchObject({ kind: 'killed', node: 'node3' });
      outage.remove();
      fake.restart('node3');
      expect(fake.trace().at(-1)).toMatchObject({ kind: 'unsealed', node: 'node3' });
    });
  });
});

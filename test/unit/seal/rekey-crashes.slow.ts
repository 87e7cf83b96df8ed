import { afterAll, describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { isVaultError } from '../../../src/core/errors.ts';
import type { Transport } from '../../../src/http/transport.ts';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { unsealNode } from '../../../src/seal/unseal-node.ts';
import { parseShare } from '../../../src/shamir/share-text.ts';
import { seededRandom } from '../../../src/testing/controls/seeded-random.ts';
import { createFakeCluster, type FakeCluster } from '../../../src/testing/index.ts';
import { openByShares } from '../../../src/testing/storage/recover-root-key.ts';
import type { Storage } from '../../../src/testing/storage/storage.ts';
import { movingClock } from '../../support/moving-clock.ts';
import { responseOf } from '../../support/response-of.ts';
import { memoryStore } from './memory-store.ts';

const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 200);
const firstSeed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 1);

/** The failures that may stop or disturb the procedure at one of its requests. */
const disasters = [
  'caller killed',
  'leader killed',
  'both killed',
  'leader steps down',
  'proxy gives up',
  'nothing',
] as const;
/** The longest undisturbed run sends fewer requests than this. */
const lastRequest = 120;

describe.each(['openbao-2.7', 'vault-1.21'] as const)(
  'a rekey of %s that is interrupted at any request',
  flavor => {
    const cluster = createFakeCluster({ flavor, seed: 1 });
    const { keys: old, rootToken } = cluster.initAndUnseal({ shares: 5, threshold: 3 });
    const start = cluster.mark();
    const outcomes = new Map<string, number>();
    afterAll(async () => await cluster[Symbol.asyncDispose]());

    it(`always leaves a complete set of valid shares, and reports which one (${trials} runs)`, {
      timeout: 60_000 + trials * 1000,
    }, async () => {
      for (let seed = firstSeed; seed < firstSeed + trials; seed++) {
        try {
          await oneRun(seed);
        } catch (error) {
          throw new Error(`seed ${seed}: ${error instanceof Error ? error.message : error}`, {
            cause: error,
          });
        }
      }
      // Both outcomes must occur, or the injected failures never hit the critical requests.
      expect([...outcomes.keys()].sort()).toEqual(['new', 'old']);
    });

    async function oneRun(seed: number): Promise<void> {
      cluster.reset(start);
      const random = seededRandom(seed);
      const disaster = disasters[random.int(disasters.length)];
      const at = 1 + random.int(lastRequest);
      const responseIsLost = random.int(2) === 0;
      const store = memoryStore();
      const disk = random.int(8);
      store.fails = disk === 0 ? 'before' : disk === 1 ? 'after' : undefined;

      /** The invariant. Only a write or a new set of shares can change its result. */
      let judged: readonly unknown[] = [];
      const someSetWorks = (): void => {
        const now = [writesOf(cluster), store.keys];
        if (now.every((value, index) => value === judged[index])) return;
        judged = now;
        const works = unseals(cluster, old, 3) || unseals(cluster, store.keys?.keys ?? [], 4);
        if (!works)
          throw new Error(`no set of shares unseals the cluster after "${disaster}" at request ${at}`);
      };

      let requests = 0;
      let dead = false;
      let broken: unknown;
      let die = (): void => {};
      const death = new Promise<'killed'>(resolve => {
        die = () => resolve('killed');
      });
      const never = new Promise<never>(() => {});
      const strike = (): void => {
        const leader = cluster.leader()?.id;
        if (disaster === 'leader steps down') cluster.stepDown();
        if ((disaster === 'leader killed' || disaster === 'both killed') && leader) cluster.kill(leader);
        if (disaster === 'caller killed' || disaster === 'both killed') {
          dead = true;
          die();
        }
      };
      const transport: Transport = async request => {
        if (dead) return await never;
        const isStruck = ++requests === at;
        if (isStruck && !responseIsLost) strike();
        if (dead) return await never;
        const response = await cluster.transport(request);
        if (isStruck && responseIsLost) strike();
        try {
          someSetWorks();
        } catch (error) {
          broken ??= error;
        }
        if (dead) return await never;
        if (isStruck && disaster === 'proxy gives up') return responseOf(502, 'Bad Gateway');
        if (isStruck && responseIsLost && disaster === 'leader killed')
          throw Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
        return response;
      };
      const plan = {
        backup: false as const,
        shares: old,
        secret_shares: 7,
        secret_threshold: 4,
        keyStore: store,
      };
      const run = (through: Transport, takeOver: boolean) =>
        rekeyCluster(
          clientOf(cluster, rootToken, through, () => dead && through === transport),
          plan,
          { takeOver },
        ).catch((error: unknown) => {
          if (isVaultError(error)) return error;
          throw error;
        });

      const first = await Promise.race([run(transport, false), death]);
      if (broken !== undefined) throw broken;
      if (disaster === 'nothing') expect(requests).toBeLessThan(lastRequest);
      store.fails = undefined;
      let report = first;
      // A caller that was killed, or that got an error, runs the rekey again.
      for (let again = 0; again < 3 && (report === 'killed' || isVaultError(report)); again++)
        report = await run(cluster.transport, true);
      if (report === 'killed' || isVaultError(report)) throw report;

      const newShares = store.keys?.keys ?? [];
      const [valid, threshold] = report.valid === 'new' ? [newShares, 4] : [old, 3];
      const [other, otherThreshold] = report.valid === 'new' ? [old, 3] : [newShares, 4];
      expect(unseals(cluster, valid, threshold), `${report.valid}: ${report.detail}`).toBe(true);
      expect(unseals(cluster, other, otherThreshold)).toBe(false);
      outcomes.set(report.valid, (outcomes.get(report.valid) ?? 0) + 1);
      if (seed % 50 === 0) await restartAll(valid);
    }

    async function restartAll(valid: readonly string[]): Promise<void> {
      const vault = clientOf(cluster, rootToken, cluster.transport);
      for (const { id, url } of cluster.nodes) {
        cluster.kill(id);
        cluster.restart(id);
        expect((await unsealNode(vault.withNode(url), valid)).sealed).toBe(false);
      }
    }
  },
);

function clientOf(
  cluster: FakeCluster,
  token: string,
  transport: Transport,
  isDead = (): boolean => false,
): VaultClient {
  const clock = movingClock(cluster);
  // The requests of a killed caller time out much later. It must not move the time of other runs then.
  const schedule: typeof clock.schedule = (...args) => (isDead() ? () => {} : clock.schedule(...args));
  const [address = '', ...nodes] = cluster.nodes.map(node => node.url);
  return new VaultClient({ address, nodes, token, transport, clock: { ...clock, schedule } });
}

/** Whether these shares decrypt the cluster's stored root key. */
function unseals(cluster: FakeCluster, shares: readonly string[], threshold: number): boolean {
  if (shares.length < threshold) return false;
  const parts = shares.slice(0, threshold).map(parseShare);
  return 'rootKey' in openByShares(storeOf(cluster), parts, threshold);
}

const writesOf = (cluster: FakeCluster): number => storeOf(cluster).writes;

function storeOf(cluster: FakeCluster): Storage & { readonly writes: number } {
  const { world } = cluster as unknown as {
    world: { groups: readonly [{ store: Storage & { readonly writes: number } }] };
  };
  return world.groups[0].store;
}

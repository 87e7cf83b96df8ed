/** The fake applies each request whole, so these tests imitate the responses of a server that fails in the middle of one. */
import { expect, it } from 'vitest';
import { type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import type { KeyMark } from '../../../src/seal/key-generation/key-mark.ts';
import { rekeyRoutes } from '../../../src/seal/rekey/rekey-routes.ts';
import { askShares } from '../../../src/seal/stores/ask-shares.ts';
import type { FakeClusterOptions } from '../../../src/testing/index.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { failWith, type Handler, interceptedCluster, loseResponse, nth } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

const [verify, verifyStatus] = [/^POST .*verify$/, /^GET .*verify$/];

function site(options: FakeClusterOptions = {}) {
  const cluster = interceptedCluster({ now: () => Date.UTC(2030, 0, 1), ...options });
  let mark: KeyMark | undefined;
  const keyStore = Object.assign(memoryStore(), {
    async saveMark(saved: KeyMark) {
      mark = saved;
    },
    loadMark: async () => mark,
  });
  const rekey = (plan: Partial<RekeyPlan> = {}) =>
    rekeyCluster(cluster.vault, {
      backup: false,
      secret_shares: 5,
      secret_threshold: 3,
      shares: cluster.keys,
      keyStore,
      ...plan,
    });
  return {
    ...cluster,
    rekey,
    mark: () => mark,
    /** Leaves the rekey of a run that was killed before its verification. */
    abandon: () =>
      new Promise<void>(resolve => {
        const ask = () => new Promise<never>(() => resolve());
        void rekey({ newShares: askShares({ threshold: 3, ask }) });
      }),
  };
}

it('rekeyCluster names the new shares if the last one gets a 400 after it has made them valid, and the leader changes', async () => {
  const { fake, rekey, intercept } = site();
  const failLate: Handler = async (send, request) => {
    await send();
    intercept(verifyStatus, async () => responseOf(200, '{"started":true,"nonce":"other"}'), nth(1));
    fake.stepDown();
    fake.clock.advance('30s');
    return await failWith(400, 'failed to perform rekey')(send, request);
  };
  intercept(verify, failLate, nth(3));
  expect((await rekey()).valid).toBe('new');
});

it('rekeyCluster keeps the rekey pending if a write has failed, and the KMS fails in the later rounds', async () => {
  const { direct, rekey, intercept, mark, sent } = site({ seal: { type: 'transit' } });
  const routes = () => rekeyRoutes(direct.withNode(direct.nodes[0] as string), 'test', {});
  const fail: Handler = async (send, request) => {
    await (await routes()).api.restartVerification();
    const cause = sent(verify).length === 3 ? 'failed to store keys' : 'failed to encrypt keys for storage';
    return await failWith(500, cause)(send, request);
  };
  intercept(verify, fail, count => count % 3 === 0);
  const { code } = await failure(rekey());
  expect([code, (await routes()).status.started, mark()?.cancelled]).toEqual([
    'NOT_CONVERGED',
    true,
    undefined,
  ]);
});

it('a resumed rekey says that it is unconfirmed if the last response is lost, and the token may take no snapshot', async () => {
  const { rekey, abandon, intercept } = site();
  intercept(/snapshot$/, failWith(403, 'permission denied'));
  await abandon();
  intercept(verify, loseResponse, nth(3));
  expect((await rekey()).nextSteps).toContainEqual(expect.stringContaining('did not confirm'));
});

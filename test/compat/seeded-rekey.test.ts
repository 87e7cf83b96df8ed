import { expect, it } from 'vitest';
import { rekeyCluster } from '../../src/lifecycle/index.ts';
import {
  failWith,
  type InterceptedCluster,
  interceptedCluster,
  loseResponse,
  nth,
} from '../unit/seal/intercepted-cluster.ts';

const verify = /^POST .*verify$/;

/** Each begins when the new shares exist. */
const events = {
  nothing() {},
  'an abort': (_: InterceptedCluster, stop: AbortController) => stop.abort(),
  'a step-down': ({ fake }: InterceptedCluster) => void fake.stepDown(),
  'another leader'({ fake }: InterceptedCluster) {
    fake.stepDown();
    fake.clock.advance('30s');
  },
  'a lost response': ({ intercept }: InterceptedCluster) => intercept(verify, loseResponse, nth(2)),
  'lost requests': ({ intercept }: InterceptedCluster) =>
    intercept(verify, failWith(502), count => count % 2 === 0),
};

// What 0.12.0 gave for the same calls. The number of requests is given where a rekey must not send more.
it.each<[flavor: 'openbao-2.7' | 'vault-2.0', keyof typeof events, string, id: string, requests?: number]>([
  ['openbao-2.7', 'nothing', 'new', 'XjJcNO', 68],
  ['openbao-2.7', 'an abort', 'ABORTED', '4GWLau', 48],
  ['openbao-2.7', 'a step-down', 'old', '3RHN6F'],
  ['openbao-2.7', 'another leader', 'SHARES_REJECTED', 'ge1HyP'],
  ['openbao-2.7', 'a lost response', 'new', 'z8ErdJ'],
  ['openbao-2.7', 'lost requests', 'old', 'uwVSsf'],
  ['vault-2.0', 'nothing', 'new', 'p0GDvn', 74],
  ['vault-2.0', 'an abort', 'ABORTED', 'rh5K51', 58],
  ['vault-2.0', 'a step-down', 'old', 'Q6HxW3'],
  ['vault-2.0', 'another leader', 'old', 'Q6HxW3'],
  ['vault-2.0', 'a lost response', 'new', 'YLUa71'],
  ['vault-2.0', 'lost requests', 'old', 'f9IWYD'],
])('a seeded %s keeps its released result and ids after a rekey that meets %s', async (...row) => {
  const [flavor, event, result, id, requests] = row;
  const cluster = interceptedCluster({ seed: 7, flavor, now: () => Date.UTC(2030, 0, 1) });
  const stop = new AbortController();
  const onKeys = (): void => events[event](cluster, stop);
  const plan = { shares: cluster.keys, secret_shares: 3, secret_threshold: 2, onKeys };
  const outcome = await rekeyCluster(cluster.vault, plan, { signal: stop.signal }).then(
    ({ valid }) => valid,
    ({ code }) => code,
  );
  const { accessor } = await cluster.direct.auth.token.create();
  expect([outcome, accessor.slice(-6)]).toEqual([result, id]);
  if (requests !== undefined) expect(cluster.sent(/./)).toHaveLength(requests);
});

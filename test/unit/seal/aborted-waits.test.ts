import { expect, it, vi } from 'vitest';
import { rekeyCluster } from '../../../src/lifecycle/index.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { askShares } from '../../../src/seal/stores/ask-shares.ts';
import { responseOf } from '../../support/response-of.ts';
import { networkError } from '../http/scripted-transport.ts';
import { abortDuringSleep } from './abort-during-sleep.ts';
import { failWith, nth, singleNode } from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

it('an abort ends the wait of generateRootToken for a new leader after the last share', async () => {
  const { vault, keys, intercept, sent } = singleNode();
  const hasSentAll = (): boolean => sent(/update$/).length === 3;
  intercept(/update$/, failWith(400, 'no root generation in progress'), nth(3));
  intercept(/sys\/leader$/, async () => responseOf(200, '{"ha_enabled":true}'), hasSentAll);
  const generate = (signal: AbortSignal) => generateRootToken(vault, keys, { signal });
  expect(await abortDuringSleep(vault.clock, hasSentAll, generate)).toBe('ABORTED');
});

it('an abort ends the backoff of a resumed rekey whose key store keeps failing', async () => {
  const { vault, keys } = singleNode();
  const plan = {
    backup: false as const,
    secret_shares: 3,
    secret_threshold: 2,
    shares: keys,
    keyStore: memoryStore(),
  };
  // The first run never continues, so its rekey stays pending.
  await new Promise<void>(resolve => {
    const ask = () => new Promise<never>(() => resolve());
    void rekeyCluster(vault, { ...plan, newShares: askShares({ threshold: 2, ask }) });
  });
  const save = vi.spyOn(plan.keyStore, 'save').mockRejectedValue(networkError('ECONNRESET'));
  const resume = (signal: AbortSignal) => rekeyCluster(vault, plan, { signal });
  const code = await abortDuringSleep(vault.clock, () => save.mock.calls.length > 0, resume);
  expect([code, save.mock.calls.length]).toEqual(['KEYS_NOT_HANDED_OVER', 2]);
});

import { describe, expect, it } from 'vitest';
import { type RekeyOptions, type RekeyPlan, rekeyCluster } from '../../../src/lifecycle/index.ts';
import type { CeremonyEvent } from '../../../src/seal/ceremony-event.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { networkError } from '../http/scripted-transport.ts';
import {
  applyAndFailWith,
  failWith,
  type Handler,
  interceptedCluster,
  loseResponse,
  nth,
  singleNode,
  withFields,
} from './intercepted-cluster.ts';
import { memoryStore } from './memory-store.ts';

const scheme = { secret_shares: 5, secret_threshold: 3 };
const [start, cancel, update, verify] = [/^POST .*init$/, /^DELETE .*init$/, /update$/, /^POST .*verify$/];

function site(cluster = singleNode()) {
  const { vault, direct, keys } = cluster;
  const api = sysKeys(direct).rotate.root;
  const steps: string[] = [];
  const onEvent = (event: CeremonyEvent): void => void (event.type === 'step' && steps.push(event.step));
  return {
    ...cluster,
    api,
    steps,
    rekey: (plan: Partial<RekeyPlan> = {}, options: RekeyOptions = {}) =>
      rekeyCluster(
        vault,
        { backup: false, ...scheme, shares: keys, keyStore: memoryStore(), ...plan },
        { onEvent, ...options },
      ),
    /** Replaces any pending rekey with that of another operator, who enters `entered` shares. */
    async startOther(change: object = {}, entered = 0): Promise<void> {
      await api.cancel();
      const { nonce = '' } = await api.start({ ...scheme, ...change, require_verification: true });
      for (const key of keys.slice(0, entered)) await api.update({ key, nonce });
    },
  };
}

describe('rekeyCluster, if the response to its rekey init request is lost,', () => {
  it('recognizes the pending rekey as its own, and succeeds without the "takeOver" option', async () => {
    const { intercept, rekey } = site();
    intercept(start, loseResponse, nth(1));
    expect((await rekey()).valid).toBe('new');
  });

  it('leaves no rekey pending if it times out', async () => {
    const { intercept, rekey, api } = site();
    intercept(start, loseResponse);
    expect((await failure(rekey({}, { timeoutMs: 100 }))).code).toBe('NETWORK');
    expect((await api.status()).started).toBe(false);
  });

  it.each([
    ['has another number of shares', { secret_shares: 4 }, 0],
    ['has another threshold', { secret_threshold: 2 }, 0],
    ['has received a share', {}, 1],
    ['awaits verification', {}, 3],
  ])("does not cancel another operator's pending rekey that %s", async (_, change, entered) => {
    const { intercept, rekey, api, startOther } = site();
    const otherIsFirst: Handler = async () => {
      await startOther(change, entered);
      throw networkError('ECONNRESET');
    };
    intercept(start, otherIsFirst, nth(1));
    await expect(rekey()).rejects.toThrow('another rekey is in progress');
    expect((await api.status()).started).toBe(true);
  });
});

describe("another operator's pending rekey with the same share count and threshold", () => {
  it('is not cancelled by rekeyCluster if it was started first', async () => {
    const { rekey, api, startOther } = site();
    await startOther();
    await expect(rekey()).rejects.toThrow('another rekey is in progress');
    expect((await api.status()).started).toBe(true);
  });

  it('is reported as in progress, and not cancelled, if it replaces the one that rekeyCluster started', async () => {
    const { intercept, rekey, api, startOther } = site();
    intercept(update, send => startOther().then(send), nth(3));
    await expect(rekey()).rejects.toThrow('another rekey is in progress');
    expect((await api.status()).started).toBe(true);
  });
});

describe('a rekey that fails after it has created new shares', () => {
  const noneReadBack = { newShares: [] };
  const ignore: Handler = async () => responseOf(204, '');
  const obstacles: [string, Handler][] = [
    ['is rejected', failWith(400)],
    ['has no effect', ignore],
  ];

  it.each(obstacles)('is cancelled even if each of the first two cancel requests %s', async (_, handler) => {
    const { intercept, rekey, api, steps } = site();
    intercept(cancel, handler, count => count <= 2);
    await failure(rekey(noneReadBack));
    expect((await api.status()).started).toBe(false);
    expect(steps).not.toContain('not-cancelled');
  });

  it.each(obstacles)(
    'throws its original error, and emits "not-cancelled", if every cancel request %s',
    async (_, handler) => {
      const { intercept, rekey, steps } = site();
      intercept(cancel, handler);
      await expect(rekey(noneReadBack)).rejects.toThrow('0 of 5 were read back');
      expect(steps).toContain('not-cancelled');
    },
  );

  it('is cancelled even if no node reports a leader', async () => {
    const { intercept, rekey, api, steps } = site();
    const onKeys = (): void => intercept(/leader$/, withFields({ is_self: false, leader_address: '' }));
    await failure(rekey({ ...noneReadBack, onKeys }));
    expect((await api.status()).started).toBe(false);
    expect(steps).not.toContain('not-cancelled');
  });

  it('sends its cancel request with a timeout of at most 3 s, so that a frozen node cannot block it', async () => {
    const { rekey, sent } = site();
    await failure(rekey(noneReadBack));
    expect(sent(cancel)[0]?.timeoutMs).toBeLessThanOrEqual(3000);
  });
});

it('rekeyCluster with compromised: true checks the old shares with a trial rekey, and does not rotate the keyring if it cannot cancel that rekey', async () => {
  const { intercept, rekey, direct } = site();
  intercept(cancel, failWith(400));
  await expect(rekey({ compromised: true })).rejects.toThrow('could not be cancelled');
  expect((await direct.sys.keyStatus()).term).toBe(1);
});

describe('rekeyCluster restarts the rekey and succeeds', () => {
  it.each([
    ['before', failWith(500)],
    ['after', applyAndFailWith(500)],
  ])('if the last share gets a 500 %s it is applied', async (_, handler) => {
    const { intercept, rekey, keys, steps } = site();
    intercept(update, handler, nth(3));
    expect((await rekey({ shares: keys.slice(0, 3) })).valid).toBe('new');
    expect(steps).toEqual(['leader-changed', 'new-shares-stored', 'new-shares-valid']);
  });

  it('if the only share gets a 502 from a proxy', async () => {
    const { intercept, rekey } = site(singleNode({ shares: 1, threshold: 1 }));
    intercept(update, failWith(502), nth(1));
    expect((await rekey()).valid).toBe('new');
  });
});

it.each([
  ['a share is denied', failWith(403, 'permission denied'), { code: 'PERMISSION_DENIED' }],
  [
    'the server needs more shares',
    withFields({ complete: false }),
    { code: 'NOT_CONVERGED', retryable: true },
  ],
])('rekeyCluster throws, and does not restart the rekey, if %s', async (_, handler, expected) => {
  const { intercept, rekey, sent } = site();
  intercept(update, handler);
  expect(await failure(rekey())).toMatchObject(expected);
  expect(sent(start)).toHaveLength(1);
});

describe('the verification of new shares in rekeyCluster', () => {
  it('is retried if a share before the last one gets a 400', async () => {
    const { intercept, rekey } = site();
    intercept(verify, failWith(400), nth(1));
    expect((await rekey()).valid).toBe('new');
  });

  it('leaves the old shares reported as valid if every verification request gets a 502 (threshold unchanged)', async () => {
    const { intercept, rekey } = site();
    intercept(verify, failWith(502));
    expect((await rekey()).valid).toBe('old');
  });

  it('names no set, which it cannot verify, if the token expires before the last share', async () => {
    const { intercept, rekey, direct } = site();
    intercept(verify, async () => {
      await direct.auth.token.revokeSelf();
      throw networkError('ECONNRESET');
    });
    await expect(rekey()).rejects.toThrow(/the token expired.*Either set of shares may be valid/);
  });
});

it('an aborted rekeyCluster waits at most 10 s for an active node to send its cancel request to', async () => {
  const { fake, intercept, rekey, steps } = site(interceptedCluster({ nodes: 2 }));
  const stop = new AbortController();
  intercept(update, send => {
    intercept(/sys\/leader$/, withFields({ is_self: false, leader_address: '' }));
    stop.abort();
    return send();
  });
  const startMs = fake.clock.now();
  expect((await failure(rekey({}, { signal: stop.signal }))).code).toBe('ABORTED');
  expect(fake.clock.now() - startMs).toBeLessThan(12_000);
  expect(steps).not.toContain('not-cancelled');
});

it('rekeyCluster starts no rekey if its key store is hosted on the cluster that it would rekey', async () => {
  const { direct, rekey, sent } = site();
  const excludeCluster = (id: string): Promise<void> => Promise.reject(new Error(`inside ${id}`));
  const { cluster_id } = await direct.sys.sealStatus();
  await expect(rekey({ keyStore: { ...memoryStore(), excludeCluster } })).rejects.toThrow(
    `inside ${cluster_id}`,
  );
  expect(sent(start)).toEqual([]);
});

it('a rekey whose verification is denied is cancelled, and does not send the new shares again', async () => {
  const { api, intercept, rekey, sent } = site();
  intercept(verify, failWith(403, 'permission denied'));
  expect((await failure(rekey())).code).toBe('PERMISSION_DENIED');
  expect([sent(verify).length, (await api.status()).started]).toEqual([1, false]);
});

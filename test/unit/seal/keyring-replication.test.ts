import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { VaultError } from '../../../src/core/errors.ts';
import { type CeremonyEvent, rekeyCluster } from '../../../src/lifecycle/index.ts';
import { rotateKeyring } from '../../../src/seal/rotate-keyring.ts';
import { failure } from '../../support/failure.ts';
import { networkError } from '../http/scripted-transport.ts';
import {
  failWith,
  type Handler,
  interceptedCluster,
  loseResponse,
  nth,
  withFields,
} from './intercepted-cluster.ts';

const onlyMissedBy = (name: string): unknown[] => [
  expect.stringMatching(new RegExp(`^${name} may have missed the new encryption key`)),
];

describe('rotateKeyring with a standby that lags', () => {
  function withLag(when?: (count: number) => boolean) {
    const { fake, vault, intercept } = interceptedCluster();
    const { url } = fake.node('node3');
    const lagging = withFields({ raft_committed_index: 1, raft_applied_index: 1 });
    intercept(new RegExp(`${url}/v1/sys/leader$`), lagging, when);
    return { vault, url, clock: fake.clock };
  }

  it('returns with no nextSteps as soon as the standby has caught up', async () => {
    const { vault, clock } = withLag(count => count < 6);
    const startMs = clock.now();
    expect((await rotateKeyring(vault)).nextSteps).toEqual([]);
    expect(clock.now() - startMs).toBeLessThan(2000);
  });

  it('names only that standby in nextSteps if it does not catch up', async () => {
    const { vault, url } = withLag();
    expect((await rotateKeyring(vault)).nextSteps).toEqual(onlyMissedBy(url));
  });
});

describe('rotateKeyring whose request fails', () => {
  async function errorAfter(handler: Handler): Promise<VaultError> {
    const { vault, intercept } = interceptedCluster();
    intercept(/^(PUT|POST) .*\/sys\/rotate$/, handler);
    return await failure(rotateKeyring(vault));
  }

  it.each([
    ['the response is lost', loseResponse, 'NETWORK'],
    ['a storage write fails', failWith(400, 'failed to create new encryption key'), 'INVALID_REQUEST'],
    ['the server fails', failWith(500), 'SERVER_ERROR'],
  ])('says that the standbys may lack the new key if %s', async (_, handler, code) => {
    expect(await errorAfter(handler)).toMatchObject({
      code,
      message: expect.stringMatching(/a term above 1, restart each standby/),
    });
  });

  it.each<[string, Handler]>([
    ['it is denied', failWith(403, 'permission denied')],
    ['it is never sent', () => Promise.reject(networkError('ECONNREFUSED'))],
  ])('advises no restart if %s', async (_, handler) => {
    expect((await errorAfter(handler)).message).not.toContain('restart');
  });
});

it('rekeyCluster waits for a standby for as long as it catches up, and reports that', async () => {
  const { fake, vault, keys, intercept } = interceptedCluster();
  const { url } = fake.node('node3');
  const onEvent = (event: CeremonyEvent): void => {
    if (event.type !== 'step' || event.step !== 'new-shares-valid') return;
    const startMs = fake.clock.now();
    intercept(new RegExp(`${url}/v1/sys/leader$`), (send, request) => {
      const index = Math.ceil((fake.clock.now() - startMs) / 5000);
      return index > 6 ? send() : withFields({ raft_applied_index: index })(send, request);
    });
  };
  const onProgress = vi.fn();
  const plan = { backup: false as const, shares: keys, secret_shares: 3, secret_threshold: 2, onKeys() {} };
  expect((await rekeyCluster(vault, plan, { onEvent, onProgress })).missedNodes).toEqual([]);
  expect(onProgress).toHaveBeenCalledWith(expect.objectContaining({ problem: expect.stringContaining(url) }));
});

describe('rotateKeyring with a client that knows only the leader', () => {
  const current = { last_index: 1_000_000 };

  function withAutopilot(servers: object | undefined, when?: (count: number) => boolean) {
    const { fake, vault, intercept } = interceptedCluster();
    intercept(/autopilot\/state$/, withFields({ servers }), when);
    return { leader: vault.withNode(fake.node('node1').url), clock: fake.clock };
  }

  it('waits only until autopilot shows that the members have caught up', async () => {
    const { leader, clock } = withAutopilot({ node2: current, node3: { last_index: 1 } }, count => count < 3);
    const startMs = clock.now();
    expect((await rotateKeyring(leader)).nextSteps).toEqual([]);
    expect(clock.now() - startMs).toBeLessThan(5000);
  });

  it('warns in nextSteps that a raft member that autopilot does not list may have missed the new key', async () => {
    const { leader } = withAutopilot({ node2: current });
    expect((await rotateKeyring(leader)).nextSteps).toEqual(onlyMissedBy('node3'));
  });
});

it('rotateKeyring lists a node whose status check times out in nextSteps, and does not query it again', async () => {
  const { fake, vault, intercept } = interceptedCluster();
  const { url } = fake.node('node3');
  let queries = 0;
  intercept(/^POST .*sys\/rotate/, send => {
    intercept(new RegExp(`${url}/v1/sys/leader$`), async () => {
      queries++;
      throw new VaultError('TIMEOUT', 'no response');
    });
    return send();
  });
  expect((await rotateKeyring(vault)).nextSteps).toEqual(onlyMissedBy(url));
  expect(queries).toBe(1);
});

it('rotateKeyring returns no nextSteps with Consul storage, even if a node is down', async () => {
  const { fake, vault, intercept } = interceptedCluster();
  fake.kill('node3');
  intercept(/seal-status$/, withFields({ storage_type: 'consul' }));
  expect((await rotateKeyring(vault)).nextSteps).toEqual([]);
});

it('rotateKeyring does not list a node in nextSteps just because it takes 5 s to respond', async () => {
  const { fake, vault, intercept } = interceptedCluster();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const slowly: Handler = async send => {
    await setImmediate();
    vi.advanceTimersByTime(5000);
    return await send();
  };
  intercept(/^POST .*sys\/rotate/, send => {
    intercept(new RegExp(`${fake.node('node3').url}/v1/sys/leader$`), slowly, nth(1));
    return send();
  });
  expect((await rotateKeyring(vault)).nextSteps).toEqual([]);
});

describe('rekeyCluster with a client that lists a stopped node', () => {
  async function rekeyWithout(isRemoved: boolean, canListMembers = true) {
    const { fake, vault, direct, keys, intercept } = interceptedCluster();
    fake.kill('node3');
    if (isRemoved) await direct.raft.removePeer('node3');
    if (!canListMembers) intercept(/raft\/configuration$/, failWith(403, 'permission denied'));
    const plan = { backup: false as const, shares: keys, secret_shares: 3, secret_threshold: 2, onKeys() {} };
    return { ...(await rekeyCluster(vault, plan)), url: fake.node('node3').url, vault };
  }

  it('does not advise unsealing a former member, and neither does rotateKeyring', async () => {
    const { missedNodes, nextSteps, url, vault } = await rekeyWithout(true);
    expect([missedNodes, (await rotateKeyring(vault)).nextSteps]).toEqual([[], []]);
    expect(nextSteps?.join()).not.toContain(url);
  });

  it('advises unsealing a member', async () => {
    const { missedNodes, nextSteps, url } = await rekeyWithout(false);
    expect([missedNodes, nextSteps?.[0]]).toEqual([
      [url],
      expect.stringContaining('with the old shares once'),
    ]);
  });

  it('says to keep a former member stopped if its token may not list the members', async () => {
    const { missedNodes, nextSteps, url } = await rekeyWithout(true, false);
    expect([missedNodes, nextSteps?.[0]]).toEqual([
      [url],
      expect.stringContaining('Keep a former member stopped'),
    ]);
  });
});

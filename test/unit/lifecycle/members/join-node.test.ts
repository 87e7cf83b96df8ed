import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { type JoinPlan, joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { failure } from '../../../support/failure.ts';

beforeEach(() => {
  vi.useFakeTimers();
});

afterEach(() => {
  vi.useRealTimers();
});

const sealed = { type: 'shamir', initialized: true, sealed: true, t: 1, n: 1, progress: 0, version: '2.7.2' };

/** A node whose join takes `joinMs`. It records requests, so that a test can check that no unseal follows. */
function slowToJoin(joinMs: number): { readonly transport: Transport; readonly sent: string[] } {
  const sent: string[] = [];
  const transport: Transport = async ({ method, path, signal }) => {
    const what = `${method} ${path.slice(4)}`;
    sent.push(what);
    if (what.endsWith('raft/join')) {
      await new Promise<void>((resolve, reject) => {
        setTimeout(resolve, joinMs);
        signal?.addEventListener('abort', () => reject(signal.reason));
      });
    }
    const body = what.endsWith('raft/join')
      ? { joined: true }
      : what.endsWith('raft/configuration')
        ? { data: { config: { servers: [] } } }
        : sealed;
    return {
      status: 200,
      header: () => 'application/json',
      text: async () => JSON.stringify(body),
      stream: () => new ReadableStream<Uint8Array>(),
    };
  };
  return { transport, sent };
}

/** A joining node whose seal status the test sets, and a cluster that lists `servers`. */
function scriptedJoin() {
  const script = { status: { ...sealed, initialized: false }, servers: [] as object[], leader: 1 };
  const joinedAt: string[] = [];
  const transport: Transport = async ({ origin, path, body }) => {
    const isLeader = origin === `http://10.0.0.${script.leader}:8200`;
    const respond = (): object => {
      if (path.endsWith('raft/join')) {
        joinedAt.push(JSON.parse(String(body)).leader_api_addr);
        return { joined: false };
      }
      if (path.endsWith('raft/configuration')) return { data: { config: { servers: script.servers } } };
      if (path.endsWith('sys/leader'))
        return { ha_enabled: true, is_self: isLeader, leader_address: `http://10.0.0.${script.leader}:8200` };
      return origin === 'http://10.0.0.9:8200'
        ? script.status
        : { ...sealed, sealed: false, standby: !isLeader };
    };
    const text = JSON.stringify(respond());
    return {
      status: 200,
      header: () => 'application/json',
      text: async () => text,
      stream: () => new ReadableStream<Uint8Array>(),
    };
  };
  const node = { id: 'node9', vault: new VaultClient({ address: 'http://10.0.0.9:8200', transport }) };
  const nodes = ['http://10.0.0.2:8200'];
  const member = new VaultClient({ address: 'http://10.0.0.1:8200', nodes, transport, token: 's.test' });
  const join = (plan: Omit<JoinPlan, 'member'>, timeoutMs = 10_000) =>
    failure(joinNode(node, { member, ...plan }, { timeoutMs }));
  return { script, joinedAt, join };
}

describe('joinNode with nonVoter', () => {
  it('sends only one raft join request while the node keeps trying to reach the leader in the background', async () => {
    const { joinedAt, join } = scriptedJoin();
    const failed = join({ nonVoter: true });
    await vi.advanceTimersByTimeAsync(11_000);
    expect((await failed).code).toBe('NOT_CONVERGED');
    expect(joinedAt).toEqual(['http://10.0.0.1:8200']);
  });

  it('sends another raft join request, with the new leader address, if the leader changes during the join', async () => {
    const { script, joinedAt, join } = scriptedJoin();
    const failed = join({ nonVoter: true });
    await vi.advanceTimersByTimeAsync(2000);
    script.leader = 2;
    await vi.advanceTimersByTimeAsync(9000);
    await failed;
    expect(joinedAt).toEqual(['http://10.0.0.1:8200', 'http://10.0.0.2:8200']);
  });

  it('sends another raft join request if the node lost its join challenge in a restart', async () => {
    const { script, joinedAt, join } = scriptedJoin();
    const failed = join({ nonVoter: true });
    for (const initialized of [false, true, false]) {
      script.status = { ...sealed, type: 'transit', initialized };
      await vi.advanceTimersByTimeAsync(4000);
    }
    await failed;
    expect(joinedAt).toEqual(['http://10.0.0.1:8200', 'http://10.0.0.1:8200']);
  });
});

describe('joinNode', () => {
  it.each([
    ['shamir', 10_000],
    ['shamir', 120_000],
    ['transit', 10_000],
  ])(
    'blames cluster_addr if a joined node stays sealed (seal %s, timeout %i ms)',
    async (type, timeoutMs) => {
      const { script, join } = scriptedJoin();
      script.status = { ...sealed, type };
      script.servers = [{ node_id: 'node9', address: '10.0.0.9:8201', voter: false, leader: false }];
      const failed = join({ shares: ['00'.repeat(32)] }, timeoutMs);
      await vi.advanceTimersByTimeAsync(timeoutMs + 3000);
      expect(await failed).toMatchObject({
        code: 'NOT_CONVERGED',
        message: expect.stringContaining('cluster_addr'),
      });
    },
  );

  it('sends no more writes to the node after it has timed out', async () => {
    const { transport, sent } = slowToJoin(10_000);
    const vault = new VaultClient({ address: 'http://10.0.0.2:8200', transport, token: 's.test' });
    const member = new VaultClient({ address: 'http://10.0.0.1:8200', transport, token: 's.test' });
    const plan = { member, shares: ['00'.repeat(33)] };
    const joining = joinNode({ id: 'node2', vault }, plan, { timeoutMs: 5000 }).catch(
      (error: unknown) => error,
    );
    await vi.advanceTimersByTimeAsync(5001);
    expect(await joining).toMatchObject({ code: 'NOT_CONVERGED' });
    await vi.advanceTimersByTimeAsync(60_000);
    expect(sent.filter(what => !what.startsWith('GET'))).toEqual(['POST sys/storage/raft/join']);
  });
});

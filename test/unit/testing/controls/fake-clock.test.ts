import { afterEach, describe, expect, it, vi } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../../src/testing/index.ts';

const year2020 = Date.UTC(2020, 0, 1);
const year2030 = Date.UTC(2030, 0, 1);

afterEach(() => {
  vi.useRealTimers();
});

describe('the clock of a fake', () => {
  it('follows fake timers that the test installs later', () => {
    const { clock } = createFakeVault();
    vi.useFakeTimers({ now: year2030 });
    expect(clock.now()).toBe(year2030);
    vi.advanceTimersByTime(60_000);
    expect(clock.now()).toBe(year2030 + 60_000);
  });

  it('keeps running after the fake timers are removed', () => {
    vi.useFakeTimers({ now: year2030 });
    const { clock } = createFakeVault();
    vi.useRealTimers();
    expect(Math.abs(clock.now() - Date.now())).toBeLessThan(10_000);
  });

  it('runs due timers in order within one advance, and skips cancelled ones', () => {
    const { clock } = createFakeVault();
    const { schedule } = clock.forClient;
    const ran: string[] = [];
    schedule(3000, () => ran.push('third'));
    const cancelFourth = schedule(4000, () => ran.push('fourth'));
    schedule(2000, () => ran.push('second'));
    schedule(1000, () => {
      ran.push('first');
      cancelFourth();
    });
    clock.advance('10s');
    expect(ran).toEqual(['first', 'second', 'third']);
  });

  it('runs each timer once if a timer advances the clock again', () => {
    const { clock } = createFakeVault();
    const { schedule } = clock.forClient;
    const ran: string[] = [];
    schedule(1000, () => {
      ran.push('first');
      clock.advance('5s');
    });
    schedule(2000, () => ran.push('second'));
    clock.advance('3s');
    expect(ran).toEqual(['first', 'second']);
  });
});

describe('a fake cluster whose clock is set back by fake timers', () => {
  it('still elects a leader, promotes a new node, and becomes healthy in autopilot', async () => {
    const cluster = createFakeCluster({ seed: 3 });
    const { keys, rootToken } = cluster.initAndUnseal({ shares: 1, threshold: 1 });
    const mark = cluster.mark();
    cluster.stepDown();
    vi.useFakeTimers({ now: year2020 });
    cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '30s');

    cluster.reset(mark);
    const { fetch } = cluster.add();
    const post = (path: string, body: object): Promise<Response> =>
      fetch(`/v1/sys/${path}`, { method: 'POST', body: JSON.stringify(body) });
    await post('storage/raft/join', { leader_api_addr: cluster.node('node1').url });
    await post('unseal', { key: keys[0] });
    cluster.clock.advanceUntil(() => cluster.node('node4').voter, '1m');
    cluster.clock.advance('1m');
    const state = await cluster.lb()('/v1/sys/storage/raft/autopilot/state', {
      headers: { 'X-Vault-Token': rootToken },
    });
    expect(await state.json()).toMatchObject({ data: { healthy: true } });
  });
});

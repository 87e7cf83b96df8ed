import { sleep } from '../../../src/core/wait.ts';
import { dataOf, until } from './cluster-state.ts';
import type { Roles } from './deployments.ts';
import type { Testbed } from './testbed.ts';

export type Failure =
  | 'a step-down'
  | 'SIGTERM'
  | 'SIGKILL'
  | 'SIGKILL and a restart'
  | 'a seal'
  | 'a frozen leader'
  | 'a frozen standby'
  | 'a leader whose address drops packets'
  | 'a standby whose address drops packets'
  | 'a broken forwarding link';

export interface Injection {
  /** If false, the cluster has a leader throughout. */
  readonly causesElection: boolean;
  inject(roles: Roles, testbed: Testbed): Promise<unknown>;
}

export const failures: Readonly<Record<Failure, Injection>> = {
  'a step-down': { causesElection: true, inject: ({ leader }) => dataOf(leader, 'PUT', 'sys/step-down') },
  SIGTERM: { causesElection: true, inject: ({ leader }) => leader.stop() },
  SIGKILL: { causesElection: true, inject: ({ leader }) => leader.kill() },
  'SIGKILL and a restart': {
    causesElection: true,
    inject: ({ leader }) => leader.kill().then(() => leader.start()),
  },
  'a seal': { causesElection: true, inject: ({ leader }) => dataOf(leader, 'PUT', 'sys/seal') },
  'a frozen leader': { causesElection: true, inject: async ({ leader }) => leader.pause() },
  'a frozen standby': { causesElection: false, inject: async ({ standby }) => standby.pause() },
  'a leader whose address drops packets': {
    causesElection: true,
    inject: ({ leader }) => leader.dropPackets(),
  },
  'a standby whose address drops packets': {
    causesElection: false,
    inject: ({ standby }) => standby.dropPackets(),
  },
  'a broken forwarding link': { causesElection: false, inject: breakForwarding },
};

/**
 * Loses the responses to forwarded requests for a second, and then closes the connections. A write of its own
 * proves that the standby responds with 307 to a request that the leader has committed.
 */
async function breakForwarding({ leader, standby }: Roles, testbed: Testbed): Promise<void> {
  const { links, clock } = testbed;
  if (links === undefined) throw new Error('this testbed was started without forwarding links');
  const path = `secret/data/forwarded-${clock.nowMs()}`;
  links.dropResponses();
  const forwarded = standby.request('POST', path, { data: {} });
  await until(testbed, 'the leader has the forwarded write', () => dataOf(leader, 'GET', path));
  await sleep(clock, 1000);
  links.cut();
  const { status } = await forwarded;
  if (status !== 307) throw new Error(`the standby responded with ${status} after its link broke, not 307`);
}

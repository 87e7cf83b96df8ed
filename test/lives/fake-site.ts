import type { Clock } from '../../src/core/clock.ts';
import { kmsKey } from '../../src/testing/cluster/kms.ts';
import { createFakeCluster } from '../../src/testing/index.ts';
import { machines, type Site } from './site.ts';

const flavors = ['openbao-2.7', 'vault-1.21', 'openbao-2.6', 'vault-2.0', 'openbao-2.7'] as const;
/** Short waits mean few polls. A node that is mute during a restore would cost real time. */
const timing = {
  heartbeatMs: 100,
  electionMs: 100,
  joinUnsealMs: 100,
  firstReportMs: 100,
  reportMs: 100,
  reportSpreadMs: 100,
  autopilotMs: 250,
  sitOutMs: 1000,
  restoreMs: 0,
};

/** Timers fire late, as on a busy machine. That saves most polls. */
const shortestWaitMs = 2000;

/** The seed also chooses the product. Time moves only while somebody waits. */
export async function fakeSite(seed: number): Promise<Site> {
  const flavor = flavors[seed % flavors.length] ?? flavors[0];
  const fake = createFakeCluster({
    flavor,
    seed,
    timing,
    nodes: machines.length,
    now: () => Date.UTC(2026, 0),
  });
  fake.clock.freeze();
  for (const id of machines) fake.kill(id);
  const now = (): number => fake.clock.now();
  const clock: Clock = {
    nowMs: now,
    monotonicMs: now,
    schedule(delayMs, callback) {
      const dueMs = now() + Math.max(delayMs, shortestWaitMs);
      const turn = setImmediate(() => {
        fake.clock.advance(Math.max(0, dueMs - now()));
        callback();
      });
      return () => clearImmediate(turn);
    },
  };
  const newest = flavor.startsWith('vault')
    ? (['vault-2.0', '2.0.1'] as const)
    : (['openbao-2.7', '2.7.2'] as const);
  let installed = flavor;
  return {
    newer: {
      version: newest[1],
      install() {
        installed = newest[0];
      },
    },
    clock,
    transport: fake.transport,
    keyService: { type: 'static', key: kmsKey({ type: 'transit' }) as Uint8Array },
    address: id => fake.node(id).url,
    start: async (id, type, previous) =>
      fake.restart(id, { flavor: installed, seal: { type }, previousSeal: previous && { type: previous } }),
    stop: async id => fake.kill(id),
    async wipe(id) {
      fake.wipe(id);
      fake.kill(id);
    },
    pass: ms => new Promise(resolve => clock.schedule(ms, resolve)),
    async aside(check) {
      const mark = fake.mark();
      await check();
      fake.reset(mark);
    },
    async close() {},
  };
}

import type { Clock } from '../../../src/core/clock.ts';
import { kmsKey } from '../../../src/testing/cluster/kms.ts';
import { electable } from '../../../src/testing/cluster/quorum.ts';
import { raftTlsPeriodSeconds } from '../../../src/testing/cluster/raft-tls.ts';
import { settle } from '../../../src/testing/cluster/settle.ts';
import type { FakeNode } from '../../../src/testing/cluster/world.ts';
import { createFakeCluster } from '../../../src/testing/index.ts';
import { type FakeFlavor, factsOf } from '../../../src/testing/wire/flavor.ts';
import { machineOf, machines, type Site } from './site.ts';

const flavors = ['openbao-2.7', 'vault-1.21', 'openbao-2.6', 'vault-2.0', 'openbao-2.7'] as const;
/**
 * Short waits mean few polls. A node that does not respond during a restore, or holds a write without a quorum, would
 * cost real time.
 */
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
  leaseMs: 0,
};

/** Timers fire late, as on a busy machine. That saves most polls. */
const shortestWaitMs = 2000;

/** By default the seed also chooses the product. Time moves only while somebody waits. */
export async function fakeSite(
  seed: number,
  flavor: FakeFlavor = flavors[seed % flavors.length] ?? flavors[0],
): Promise<Site> {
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
  const pass = (ms: number): Promise<void> => new Promise(resolve => clock.schedule(ms, resolve));
  const isVault = flavor.startsWith('vault');
  const releases = {
    first: flavor,
    newest: isVault ? 'vault-2.0' : 'openbao-2.7',
    previous: isVault ? 'vault-1.21' : 'openbao-2.6',
  } as const;
  const installed = new Map(machines.map(machine => [machine, flavor]));
  const address = (id: string): string => fake.node(machineOf(id)).url;
  // The public API of the fake can neither give a machine another node ID nor age a key.
  const world = fake['world'];
  const nodeOf = (id: string): FakeNode =>
    world.nodes.find(node => node.id === id) ?? world.addNode(id, address(id));
  let closedPort: string | undefined;
  return {
    versions: {
      first: factsOf(flavor).version,
      newest: factsOf(releases.newest).version,
      previous: factsOf(releases.previous).version,
    },
    install(release, ids = machines) {
      for (const id of ids) installed.set(machineOf(id), releases[release]);
    },
    isOpenBao: !isVault,
    clock,
    async transport(request) {
      // A request with `onCertificate` needs a new connection.
      if (request.origin === closedPort && request.onCertificate)
        throw Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' });
      return await fake.transport(request);
    },
    keyService: { type: 'static', key: kmsKey({ type: 'transit' }) as Uint8Array },
    address,
    async start(id, type, previous) {
      const node = nodeOf(id);
      if (world.nodeAt(node.url) !== node) world.moveTo(node, node.url);
      fake.restart(id, {
        flavor: installed.get(machineOf(id)),
        seal: { type },
        previousSeal: previous && { type: previous },
      });
    },
    stop: async id => fake.kill(id),
    async terminate(id) {
      // The leader of Vault closes its port, seals itself, and responds on open connections for most of a second.
      if (isVault && fake.leader()?.id === id) {
        closedPort = fake.node(id).url;
        fake.seal(id);
        await pass(800);
        closedPort = undefined;
      }
      fake.kill(id);
      // No real process restarts instantly, so a client that polls the node sees it down.
      await pass(500);
    },
    pause: id => fake.pause(id),
    resume: id => fake.resume(id),
    async wipe(id) {
      fake.wipe(id);
      fake.kill(id);
    },
    pass,
    async aside(check) {
      const mark = fake.mark();
      await check();
      fake.reset(mark);
    },
    shortcuts: {
      elect(id) {
        const node = nodeOf(id);
        settle(world);
        if (node.group === undefined || !electable(world, node.group).includes(node)) return false;
        fake.elect(id);
        return true;
      },
      rotateRaftTlsKey(leader) {
        const state = nodeOf(leader).group?.state;
        const key = state?.raftTlsKey;
        if (key === undefined || state === undefined) throw new Error(`${leader} has no raft TLS key`);
        state.raftTlsKey = { ...key, createdSeconds: key.createdSeconds - raftTlsPeriodSeconds };
        settle(world);
        if (state.raftTlsKey.id === key.id) throw new Error(`${leader} did not rotate the raft TLS key`);
      },
    },
    async close() {},
  };
}

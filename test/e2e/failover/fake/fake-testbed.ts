import { vi } from 'vitest';
import { systemClock } from '../../../../src/core/clock.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { createFakeCluster, type FakeFlavor } from '../../../../src/testing/index.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import type { Testbed, TestbedNode } from '../testbed.ts';
import { fakeBalancer } from './fake-balancer.ts';
import { FakeEventLoop } from './fake-event-loop.ts';
import { FakeNetwork } from './fake-network.ts';
import { withPools } from './with-pools.ts';
import { withTimeouts } from './with-timeouts.ts';

const balancers = { allNodes: 'http://all-nodes.test:8200', activeNode: 'http://active-node.test:8200' };

/** How long real servers are without a leader after a step-down or a seal. */
const handOverMs = 600;

/** Just below the default heartbeat timeout, after which the fake would choose a winner at random. */
const earliestElectionMs = 4990;

/** Creates a fake cluster on virtual time, with the election times of the servers' default configuration. */
export function createFakeTestbed(flavor: FakeFlavor, seed: string): Testbed {
  const clock = new VirtualClock();
  const fake = createFakeCluster({
    flavor,
    seed,
    now: () => clock.nowMs(),
    timing: { stepDownMs: handOverMs },
  });
  // Requests that wait inside the fake notice an election only when they are woken.
  const wake = (): void => {
    fake.clock.wake();
    clock.schedule(250, wake);
  };
  wake();
  const { keys, rootToken } = fake.initAndUnseal({ shares: 1, threshold: 1 });
  const network = new FakeNetwork(fake, clock);
  const routes = new Map<string, Transport>();
  const deliver: Transport = request => {
    const route = routes.get(request.origin);
    if (route === undefined) throw new Error(`nothing listens at ${request.origin}`);
    return route(request);
  };
  const silent = new Set<string>();
  const dropsPackets = (origin: string): boolean => silent.has(origin);
  const transport = withTimeouts(clock, withPools(deliver, dropsPackets));
  const eventLoop = new FakeEventLoop(clock);
  const deliverToCaller: Transport = request => deliver(request).finally(() => eventLoop.poll());
  const successorOf = (id: string): string => (id === 'node1' ? 'node2' : 'node1');
  const handOver = (id: string): unknown => clock.schedule(handOverMs, () => fake.elect(successorOf(id)));
  let isRunning = false;

  const nodes = fake.nodes.map((node): TestbedNode => {
    const otherName = `http://${node.id}.test:8200`;
    for (const origin of [node.url, otherName]) routes.set(origin, request => network.send(node, request));
    return {
      id: node.id,
      address: node.url,
      otherName,
      async request(method, path, body, timeoutMs = 60_000) {
        // Sealing and stepping down take effect at once, like the other failures, so that they hit the same requests.
        const isInstant = !isRunning || /^sys\/(?:seal|step-down)$/.test(path);
        const response = await (isInstant ? fake.transport : transport)({
          method,
          origin: node.url,
          path: `/v1/${path}`,
          headers: { 'X-Vault-Token': rootToken },
          body: body && JSON.stringify(body),
          timeoutMs,
        });
        // A leader that is sealed on purpose hands over, so the others do not wait for a heartbeat timeout.
        if (path === 'sys/seal') handOver(node.id);
        return { status: response.status, text: await response.text() };
      },
      // A server seals itself before it exits. Only OpenBao hands over in time.
      async stop() {
        if (node.active && flavor.startsWith('openbao')) handOver(node.id);
        fake.seal(node.id);
        await new Promise<void>(resolve => clock.schedule(50, resolve));
        fake.kill(node.id);
      },
      kill: async () => fake.kill(node.id),
      async dropPackets() {
        fake.kill(node.id);
        silent.add(node.url).add(otherName);
      },
      async start() {
        if (node.alive) return;
        await new Promise<void>(resolve => clock.schedule(500, resolve));
        for (const origin of [node.url, otherName]) silent.delete(origin);
        fake.restart(node.id);
      },
      pause() {
        // In the worst case, the winner is the standby that callers use, and a balancer has only just noticed.
        if (node.active) clock.schedule(earliestElectionMs, () => fake.elect(successorOf(node.id)));
        network.pause(node);
      },
      resume: () => network.resume(node),
    };
  });
  const origins = nodes.map(({ address }) => address);
  routes.set(balancers.allNodes, fakeBalancer(clock, transport, origins, '/v1/sys/health?standbyok=true'));
  routes.set(balancers.activeNode, fakeBalancer(clock, transport, origins, '/v1/sys/health'));
  const random = seededRandom(`${seed} clients`);

  return {
    product: flavor.startsWith('vault') ? 'vault' : 'openbao',
    clock: eventLoop,
    hasExactTime: true,
    nodes,
    balancers,
    unsealKey: keys[0] as string,
    rootToken,
    databasePort: 8086,
    links: network,
    clientOptions: { clock: eventLoop, random: () => random.int(1_000_000) / 1_000_000 },
    createTransport: onConnection =>
      withTimeouts(eventLoop, withPools(deliverToCaller, dropsPackets, onConnection)),
    blockEventLoop: ms => eventLoop.block(ms),
    async run(work) {
      // Probes have timers in real time. On a busy machine, those would fire while the virtual time stands still.
      using _timers = vi
        .spyOn(systemClock, 'schedule')
        .mockImplementation(eventLoop.schedule.bind(eventLoop));
      isRunning = true;
      const result = work().finally(() => {
        isRunning = false;
      });
      await Promise.all([result, clock.advanceUntil(() => !isRunning, 600_000, 1000)]);
      return await result;
    },
    [Symbol.asyncDispose]: () => fake[Symbol.asyncDispose](),
  };
}

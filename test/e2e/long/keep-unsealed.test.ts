/** Restarts and seals nodes at random moments under `keepUnsealed`. `VAULT_LIFECYCLE_SEED` draws other moments. */
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { keepUnsealed } from '../../../src/lifecycle/index.ts';
import { nodeTransport } from '../../../src/node/index.ts';
import { seededRandom } from '../../../src/testing/controls/seeded-random.ts';
import { startHaproxy } from '../../interop/libraries/start-proxies.ts';
import {
  type InitializedCluster,
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type ServerNode,
  startCluster,
  unsealWith,
  waitUntil,
} from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { needsProgram } from '../../support/needs-program.ts';
import { startTcpProxy } from '../../support/tcp-proxy.ts';

const seed = process.env['VAULT_LIFECYCLE_SEED'] ?? '1';
/** A retry would hide a misjudged node. */
const once = { timeout: 900_000, retry: 0 };
/** The default of `keepUnsealed`. */
const intervalMs = 1000;

interface Step {
  readonly action: 'SIGTERM' | 'SIGKILL' | 'seal' | 'seal, then restart';
  readonly role: 'leader' | 'standby';
}

/** Returns equal numbers of each kind of restart and of each kind of seal. */
function stepsOf(restarts: number, seals: number, roles: { restart: boolean; seal: boolean }): Step[] {
  const draw = (count: number, actions: readonly Step['action'][], hasStandbys: boolean): Step[] =>
    Array.from({ length: count }, (_, at) => ({
      action: actions[at % 2] as Step['action'],
      role: hasStandbys && at % 4 >= 2 ? 'standby' : 'leader',
    }));
  return [
    ...draw(restarts, ['SIGTERM', 'SIGKILL'], roles.restart),
    ...draw(seals, ['seal', 'seal, then restart'], roles.seal),
  ];
}

async function untilHealthy({ nodes }: ServerCluster): Promise<ServerNode> {
  return await waitUntil('every node follows one leader', async () => {
    const views = await Promise.all(nodes.map(node => plainRequest(node, 'GET', 'sys/leader')));
    const leader = nodes.find((_, at) => views[at]?.body?.['is_self'] === true);
    if (leader === undefined || views.some(({ body }) => body?.['leader_address'] !== leader.address))
      return false;
    return (await plainRequest(leader, 'GET', 'sys/health')).status === 200 && leader;
  });
}

/** Plays the steps in random order, and fails at the first node that is misjudged. */
async function play(
  cluster: ServerCluster,
  { keys, rootToken: token }: InitializedCluster,
  steps: Step[],
  addresses: readonly string[] = cluster.nodes.map(node => node.address),
  pauseMs = 0,
): Promise<string> {
  const random = seededRandom(`${seed} ${cluster.caPem === undefined}`);
  const events: string[] = [];
  const [address = '', ...nodes] = addresses;
  const transport = nodeTransport({ tls: cluster.caPem === undefined ? undefined : { ca: cluster.caPem } });
  await using _keeper = keepUnsealed(new VaultClient({ address, nodes, transport }), {
    shares: keys,
    hold: () => false,
    onEvent: ({ type, node }) => events.push(`${type} ${cluster.nodes[addresses.indexOf(node)]?.id}`),
  });
  const restartsMs: number[] = [];
  let seals = 0;
  // A node must be seen unsealed, and its connection must have outlasted one interval.
  await delay(2.5 * intervalMs);
  if (pauseMs > 0) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    await delay(intervalMs);
  }
  while (steps.length > 0) {
    const [{ action, role }] = steps.splice(random.int(steps.length), 1) as [Step];
    const [waitMs, which] = [random.int(intervalMs), random.int(2)];
    await delay(waitMs);
    const leader = await untilHealthy(cluster);
    const node =
      role === 'leader' ? leader : (cluster.nodes.filter(one => one !== leader)[which] as ServerNode);
    const label = `${action} of the ${role} ${node.id}, ${steps.length} steps before the end, seed ${seed}`;
    const isSealed = async (): Promise<unknown> =>
      (await plainRequest(node, 'GET', 'sys/seal-status')).body?.['sealed'];
    const untilEvent = (): Promise<true> =>
      waitUntil(`an event follows ${label}`, () => events.length > 0 || undefined);

    if (action === 'SIGTERM' || action === 'SIGKILL') {
      const startMs = performance.now();
      await (action === 'SIGTERM' ? node.stop() : node.kill());
      await node.start();
      restartsMs.push(Math.round(performance.now() - startMs));
      await untilEvent();
      expect([events.splice(0), await isSealed()], label).toEqual([[`opened ${node.id}`], false]);
    } else {
      expect((await plainRequest(node, 'PUT', 'sys/seal', { token })).status, label).toBe(204);
      await untilEvent();
      if (action === 'seal, then restart') await node.restart();
      await delay(1.5 * intervalMs);
      expect([events.splice(0), await isSealed()], label).toEqual([[`held ${node.id}`], true]);
      seals++;
      await unsealWith(node, keys);
      await delay(1.5 * intervalMs);
    }
    await untilHealthy(cluster);
  }
  const short = restartsMs.filter(ms => ms < intervalMs).length;
  return `${seals} seals and ${restartsMs.length} restarts of ${Math.min(...restartsMs)} to ${Math.max(...restartsMs)} ms, ${short} of them shorter than the interval`;
}

describeOnServers('keepUnsealed', flavor => {
  const alone = { restart: false, seal: false };

  it.for(['HTTP', 'HTTPS'])(
    'unseals a node after each of 25 restarts, and after none of 10 manual seals, over %s',
    once,
    async scheme => {
      await using cluster = await startCluster({ flavor: flavor.id, nodes: 3, tls: scheme === 'HTTPS' });
      showLogsIfThisTestFails(cluster);
      // Vault does not seal a standby.
      const steps = stepsOf(25, 10, { restart: true, seal: flavor.product === 'openbao' });
      console.info(`${flavor.id}, ${scheme}: ${await play(cluster, await initAndUnseal(cluster), steps)}`);
    },
  );

  it('does not mistake a connection that the server closed as idle for a restart', once, async () => {
    await using cluster = await startCluster({
      flavor: flavor.id,
      extraListener: 'http_idle_timeout = "400ms"',
    });
    showLogsIfThisTestFails(cluster);
    await play(cluster, await initAndUnseal(cluster), stepsOf(2, 3, alone));
  });

  it('distinguishes restarts from manual seals through a forwarded port', once, async () => {
    await using cluster = await startCluster({ flavor: flavor.id, tls: true });
    showLogsIfThisTestFails(cluster);
    await using proxy = await startTcpProxy(cluster.first.address);
    await play(cluster, await initAndUnseal(cluster), stepsOf(4, 1, alone), [proxy.address]);
  });

  it(
    'distinguishes restarts from manual seals through a TCP proxy that retries its connections',
    once,
    async context => {
      needsProgram(context, 'haproxy');
      await using cluster = await startCluster({ flavor: flavor.id });
      showLogsIfThisTestFails(cluster);
      // This reduces the manual's configuration to one server, without a health check.
      await using proxy = await startHaproxy(
        { ...cluster, nodes: Array(3).fill(cluster.first) },
        'tcp',
        config => config.replaceAll(/^ *(?:option|default-server|server node[23]) .*\n/gm, ''),
      );
      // Here only the close shows a restart, and one just as a poll is due could be an idle timeout. A pause of this
      // process shows that connections survive longer.
      const pauseMs = 2 * intervalMs;
      await play(cluster, await initAndUnseal(cluster), stepsOf(4, 1, alone), [proxy.address], pauseMs);
    },
  );
});

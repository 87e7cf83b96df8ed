import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../src/http/transport.ts';
import { migrateSeal, restoreSnapshot, upgradeCluster } from '../../../src/lifecycle/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { heavyUnless } from '../../support/heavy-tag.ts';
import { responseOf } from '../../support/response-of.ts';

const procedures = ['upgradeCluster', 'restoreSnapshot', 'migrateSeal'] as const;
type Procedure = (typeof procedures)[number];
type Response = ReturnType<typeof responseOf>;

/** A cluster that node1 leads. `steps` lists its restarts, and the step-downs that have reached it. */
async function site(procedure: Procedure) {
  const { fake, clock, shares, connect } = unsealedCluster(
    { seed: 3, timing: { restoreMs: 0, leaseMs: 0 } },
    { shares: 3, threshold: 2 },
  );
  const steps: string[] = [];
  const addresses: string[] = [];
  const abort = new AbortController();
  const hooks = {
    timeoutMs: 40_000,
    restart: (_id: string, restart: () => void, _signal?: AbortSignal): unknown => restart(),
    stepDown: (send: () => Promise<Response>): Response | Promise<Response> => send(),
    leader: (): Response | undefined => undefined,
  };
  const transport: Transport = async request => {
    if (request.path.endsWith('sys/leader')) return hooks.leader() ?? (await fake.transport(request));
    if (!request.path.endsWith('sys/step-down')) return await fake.transport(request);
    return await hooks.stepDown(() => {
      steps.push('step-down');
      return fake.transport(request);
    });
  };
  const vault = connect({ transport });
  const snapshot = new Uint8Array(await new Response(await vault.raft.snapshot()).arrayBuffer());
  const changes = procedure === 'migrateSeal' ? ({ seal: { type: 'transit' } } as const) : undefined;
  async function restart(node: { id: string; address: string }, how: { signal: AbortSignal | undefined }) {
    steps.push(node.id);
    addresses.push(node.address);
    await hooks.restart(node.id, () => fake.restart(node.id, changes), how.signal);
  }
  function run(): Promise<object> {
    const plan = { shares, restart };
    const options = { timeoutMs: hooks.timeoutMs, signal: abort.signal };
    if (procedure === 'upgradeCluster') return upgradeCluster(vault, plan, { ...options, pauseMs: 0 });
    if (procedure === 'restoreSnapshot') return restoreSnapshot(vault, snapshot, { ...plan, ...options });
    const nodes = fake.nodes.map(({ id, url }) => ({ id, vault: vault.withNode(url) }));
    return migrateSeal(nodes, { ...plan, backup: false, from: 'shamir', to: 'transit' }, options);
  }
  function afterRestart(act: () => void): void {
    hooks.restart = (_, restartNode) => {
      restartNode();
      act();
    };
  }
  /** The step-down has no effect, but no node is active for as long as `elected` names one. */
  function whileElected(elected: (sinceMs: number) => string | false): void {
    hooks.stepDown = () => {
      steps.push('step-down');
      const beganMs = fake.clock.now();
      hooks.leader = () => {
        const id = elected(fake.clock.now() - beganMs);
        if (id === false) return undefined;
        const view = { ha_enabled: true, is_self: false, leader_address: fake.node(id).url };
        return responseOf(200, JSON.stringify(view));
      };
      return responseOf(204, '');
    };
  }
  return { fake, clock, steps, addresses, abort, hooks, run, afterRestart, whileElected };
}

type Arrange = (cluster: Awaited<ReturnType<typeof site>>) => void;
const reset = Object.assign(new Error('socket hang up'), { code: 'ECONNRESET' });
const notSpared = /^(NOT_CONVERGED|QUORUM_AT_RISK)/;

const failures: [what: string, arrange: Arrange, steps: string, error: RegExp][] = [
  [
    '"restart" throws',
    ({ hooks }) => {
      hooks.restart = () => Promise.reject(new Error('ssh: no route to host'));
    },
    'node2',
    /ssh: no route to host/,
  ],
  [
    '"restart" hangs',
    ({ hooks, steps }) => {
      hooks.timeoutMs = 500;
      hooks.restart = (_id, _restart, signal) =>
        new Promise(() => signal?.addEventListener('abort', () => steps.push('aborted')));
    },
    'node2 aborted',
    /^NOT_CONVERGED.*"restart" did not return for node2 within 500 ms/,
  ],
  [
    'it is aborted while "restart" hangs',
    ({ hooks, abort }) => {
      hooks.restart = () => new Promise(() => abort.abort());
    },
    'node2',
    /^ABORTED/,
  ],
  [
    '"restart" does nothing',
    ({ hooks }) => {
      hooks.restart = () => {};
    },
    'node2',
    /^NOT_CONVERGED.*node2 .*"restart"/,
  ],
  [
    'a node does not start again',
    ({ hooks, fake }) => {
      hooks.restart = id => fake.kill(id);
    },
    'node2',
    /^NOT_CONVERGED.*node2 did not come back/,
  ],
  [
    'a restarted node is cut off',
    ({ afterRestart, fake }) => afterRestart(() => fake.partition(['node2'], ['node1', 'node3'])),
    'node2',
    notSpared,
  ],
  [
    'a restarted node applies no entry',
    ({ afterRestart, fake }) => afterRestart(() => fake.lag('node2', Infinity)),
    'node2',
    notSpared,
  ],
  [
    'a node crashes in the election after the step-down',
    ({ hooks, fake }) => {
      hooks.stepDown = async send => {
        const response = await send();
        fake.elect('node3');
        fake.kill('node2');
        return response;
      };
    },
    'node2 node3 step-down',
    notSpared,
  ],
  [
    'a node crashes after a step-down whose every response is lost',
    ({ hooks, fake }) => {
      let calls = 0;
      hooks.stepDown = async send => {
        if (++calls < 3) throw reset;
        await send();
        fake.elect('node3');
        fake.kill('node2');
        throw reset;
      };
    },
    'node2 node3 step-down',
    /^(NOT_CONVERGED|QUORUM_AT_RISK|NETWORK)/,
  ],
  [
    'the step-down stays rate-limited',
    ({ hooks }) => {
      hooks.stepDown = () => responseOf(429, '{"errors":["rate limit quota exceeded"]}');
    },
    'node2 node3',
    /^(RATE_LIMITED|NOT_CONVERGED upgradeCluster: PUT).*rate limit/,
  ],
  [
    'the step-down keeps failing with a server error',
    ({ hooks }) => {
      hooks.stepDown = () => responseOf(500, '{"errors":["internal error"]}');
    },
    'node2 node3',
    /^NOT_CONVERGED.*take over from node1.*internal error/,
  ],
  [
    'the elected node fails',
    ({ whileElected }) => whileElected(sinceMs => sinceMs < 10_000 && 'node2'),
    'node2 node3 step-down',
    /^NOT_CONVERGED.*from node1, which is active again/,
  ],
  [
    'two nodes keep electing each other, and restarts one of them',
    ({ whileElected, steps }) => {
      let polls = 0;
      whileElected(() => steps.length === 3 && `node${2 + (polls++ % 2)}`);
    },
    'node2 node3 step-down node2',
    /^NOT_CONVERGED.*from node1, which is active again/,
  ],
];

const harmless: [what: string, arrange: Arrange][] = [
  ['nothing fails', () => {}],
  ['a standby lags briefly', ({ fake }) => fake.lag('node3', '3s')],
  [
    'a node is slow to start',
    ({ hooks, fake, clock }) => {
      hooks.restart = (id, restart) => {
        fake.kill(id);
        clock.schedule(10_000, restart);
      };
    },
  ],
  [
    'a wrapper of the transport fails one step-down',
    ({ hooks }) => {
      let calls = 0;
      hooks.stepDown = send => (++calls === 1 ? Promise.reject(new Error('circuit open')) : send());
    },
  ],
  [
    'the response to the step-down is lost',
    ({ hooks }) => {
      hooks.stepDown = async send => {
        await send();
        throw reset;
      };
    },
  ],
];

describe.each(procedures)('the rolling restart of %s', procedure => {
  it.each(failures)('stops if %s', async (_, arrange, steps, error) => {
    const cluster = await site(procedure);
    arrange(cluster);
    const { code, message } = await cluster.run().then(
      () => expect.unreachable(),
      thrown => thrown,
    );
    expect(`${code} ${message}`).toMatch(error);
    expect(cluster.steps.join(' ')).toBe(steps);
  });

  it.each(harmless)(
    'restarts the leader last, after one step-down, if %s',
    heavyUnless(procedure === procedures[0]),
    async (_, arrange) => {
      const cluster = await site(procedure);
      arrange(cluster);
      expect(JSON.stringify(await cluster.run())).not.toMatch(/never seen|step-down|not verified/);
      expect(cluster.steps.slice(0, 4)).toEqual(['node2', 'node3', 'step-down', 'node1']);
    },
  );

  it('passes the address of each node to "restart"', async () => {
    const { run, steps, addresses, fake } = await site(procedure);
    await run();
    expect(addresses).toEqual(steps.filter(step => step !== 'step-down').map(id => fake.node(id).url));
  });
});

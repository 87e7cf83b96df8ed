import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { Transport } from '../../../../src/http/transport.ts';
import type { UpgradePlan, UpgradeProgress } from '../../../../src/lifecycle/upgrade/upgrade-plan.ts';
import { failure } from '../../../support/failure.ts';
import { responseOf } from '../../../support/response-of.ts';
import { type OldFake, oldFake, rewriting } from './old-fake.ts';

const flavor = 'openbao-2.7';

it.each(['openbao', 'vault'] as const)(
  'upgradeCluster upgrades %s with the leader last, and a second run changes nothing',
  async product => {
    const { upgrade, keys, plan, states } = await oldFake({ product });
    async function* typedOnce() {
      yield* keys;
    }
    const steps: string[] = [];
    const onProgress = ({ done, total, step, id = '' }: UpgradeProgress) =>
      steps.push(`${done}/${total} ${step} ${id}`.trim());
    const { backup } = await upgrade({ shares: typedOnce() }, { onProgress });
    expect(steps).toEqual([
      '0/3 check',
      '0/3 shares',
      '0/3 backup',
      ...['node2', 'node3', 'node1'].flatMap((id, done) =>
        ['restart', 'unseal', 'catch-up'].map(step => `${done}/3 ${step} ${id}`),
      ),
      '3/3 finished',
    ]);
    expect(await states()).toEqual([plan.to, plan.to, plan.to]);
    expect(await upgrade({ shares: undefined })).toMatchObject({ changed: false, nodes: [], backup });
  },
);

it.each([
  ['an upgrade', {}],
  ['a rolling restart', { to: undefined }],
])('%s restarts the standbys by node ID, whatever the order of the addresses', async (_, changes) => {
  const { fake, connect, upgrade, plan } = await oldFake({ nodes: 5 });
  fake.elect('node3');
  const reversed = connect().withNodes(fake.nodes.map(({ url }) => url).reverse());
  const restart: UpgradePlan['restart'] = 'to' in changes ? ({ id }) => fake.restart(id) : plan.restart;
  for (const planOnly of [true, false]) {
    const { nodes } = await upgrade({ ...changes, restart }, { planOnly }, reversed);
    expect(nodes.map(({ id }) => id)).toEqual(['node1', 'node2', 'node4', 'node5', 'node3']);
  }
});

it('upgradeCluster restarts a node last if it becomes the leader during the upgrade', async () => {
  const { fake, upgrade, restarted } = await oldFake();
  await upgrade(
    {},
    { onProgress: ({ step, id }) => step === 'catch-up' && id === 'node2' && fake.elect('node3') },
  );
  expect(restarted).toEqual(['node2', 'node1', 'node3']);
});

describe('upgradeCluster stops at the first node and explains the rollback', () => {
  it.each<[string, string, string, (old: OldFake, id: string) => unknown]>([
    ['does not start', 'did not come back', 'down', ({ fake }, id) => fake.kill(id)],
    ['has the old version', '2.6.2 instead of 2.7.2', 'sealed', ({ fake }, id) => fake.restart(id)],
    ['was not restarted', 'still runs 2.6.2', '2.6.2', () => {}],
    ['cannot be reached by "restart"', 'no route', '2.6.2', () => Promise.reject(new Error('no route'))],
    [
      'has another seal',
      'another seal',
      'sealed',
      ({ fake }, id) => fake.restart(id, { flavor, seal: { type: 'transit' } }),
    ],
    [
      'has lost its data',
      'without its data',
      'sealed',
      ({ fake }, id) => [fake.restart(id, { flavor }), fake.wipe(id)],
    ],
    [
      'is cut off',
      'must reach raft index',
      '2.7.2',
      ({ fake }, id) => [fake.restart(id, { flavor }), fake.partition([id])],
    ],
  ])('if the node %s', async (_, words, state, restart) => {
    const old = await oldFake();
    const { code, message } = await failure(old.upgrade({ restart: ({ id }) => restart(old, id) }));
    expect(`${code} ${message}`).toMatch(
      new RegExp(`^NOT_CONVERGED .*${words}.*Rollback: 2.7.2 has not led.*start 2.6.2 again`),
    );
    expect(await old.states()).toEqual(['2.6.2', state, '2.6.2']);
  });
});

it('upgradeCluster restarts no node after another has died during the backup', async () => {
  const { fake, store, upgrade, restarted } = await oldFake();
  store.onCommit = () => fake.kill('node3');
  await expect(upgrade()).rejects.toThrow('8220 does not respond');
  expect(restarted).toEqual([]);
});

it('upgradeCluster stops no node while another is one raft entry behind', async () => {
  const { fake, connect, upgrade, restarted } = await oldFake();
  // The expiry of the probe adds entries, so the lag is counted from the first index that is reported after the probe.
  let probe: number | 'written' | undefined;
  const lagging = rewriting(fake.transport, (text, origin) => {
    if (text.includes('"wrap_info":{')) probe = 'written';
    if (!text.includes('"raft_applied_index"')) return text;
    if (probe === 'written') probe = Number(JSON.parse(text).raft_committed_index);
    if (probe === undefined || origin !== fake.node('node3').url) return text;
    return JSON.stringify({ ...JSON.parse(text), raft_applied_index: probe - 1 });
  });
  const { message } = await failure(upgrade({}, {}, connect(lagging)));
  const [, goal, reached] =
    /must reach raft index (\d+).*8220 is a standby at raft index (\d+)/.exec(message) ?? [];
  expect(Number(goal) - Number(reached)).toBe(1);
  expect(restarted).toEqual([]);
});

it.each([
  [undefined, 5000],
  [3000, 3000],
])('with pauseMs %s, upgradeCluster waits at least %i ms between nodes', async (pauseMs, expectedMs) => {
  const { fake, upgrade } = await oldFake();
  const pauses: number[] = [];
  let backMs: number | undefined;
  const onProgress = ({ step }: UpgradeProgress): void => {
    if (step === 'catch-up') backMs = fake.clock.now();
    if (step === 'restart' && backMs !== undefined) pauses.push(fake.clock.now() - backMs);
  };
  await upgrade({}, { pauseMs, onProgress });
  expect(pauses).toHaveLength(2);
  expect(Math.min(...pauses)).toBeGreaterThanOrEqual(expectedMs);
});

it('upgradeCluster throws at the end if a login no longer works on the new version', async () => {
  const { root, upgrade, plan, states } = await oldFake();
  const restart: typeof plan.restart = async (node, options) => {
    if (node.id === 'node1') await root.delete('auth/people/role/admin');
    await plan.restart(node, options);
  };
  await expect(upgrade({ restart })).rejects.toThrow(
    /administrator cannot log in.*finished nodes: node1, node2, node3.*Rollback: 2.7.2 has led/,
  );
  expect(await states()).toEqual(['2.7.2', '2.7.2', '2.7.2']);
});

it('upgradeCluster with takeOver first restarts the node that an earlier run left stopped', async () => {
  const { fake, upgrade, restarted } = await oldFake();
  fake.kill('node3');
  fake.clock.advance('1h');
  await upgrade({}, { takeOver: true });
  expect(restarted).toEqual(['node3', 'node2', 'node1']);
});

it("upgradeCluster, resumed at the last node, still lists the new version's breaking changes in nextSteps", async () => {
  const { fake, upgrade, plan } = await oldFake({ product: 'vault' });
  const restart: typeof plan.restart = (node, options) =>
    node.id === 'node1' ? fake.kill(node.id) : plan.restart(node, options);
  await expect(upgrade({ restart })).rejects.toThrow('node1 did not come back');
  expect((await upgrade({}, { takeOver: true })).nextSteps.join()).toMatch(
    /rejects a path.*no longer generate a root token.*key shares that it needs/,
  );
});

it('upgradeCluster takes a new backup before it stops a node if the first backup is lost and the leader already runs the new version', async () => {
  const { fake, store, upgrade, plan } = await oldFake();
  const restart: typeof plan.restart = (node, options) =>
    node.id === 'node1' ? Promise.reject(new Error('no route')) : plan.restart(node, options);
  await expect(upgrade({ restart })).rejects.toThrow('no route');
  fake.elect('node2');
  store.files.clear();
  const { backup, unchecked } = await upgrade();
  const [snapshot] = store.files.keys();
  expect([backup, snapshot]).toEqual([undefined, expect.stringMatching(/^before-restart\./)]);
  expect(unchecked).toEqual([expect.stringContaining(`${snapshot} has the data of 2.7.2`)]);
});

it('an abort of upgradeCluster interrupts a hanging "restart" callback, and aborts the signal passed to that callback', async () => {
  const { upgrade } = await oldFake();
  const stop = new AbortController();
  let given: AbortSignal | undefined;
  const upgrading = upgrade(
    {
      restart(_, { signal }) {
        given = signal;
        return new Promise(() => stop.abort());
      },
    },
    { signal: stop.signal },
  );
  await expect(upgrading).rejects.toMatchObject({
    code: 'ABORTED',
    message: expect.stringMatching(/Rollback: it is unknown.*restore before-2.7.2/),
  });
  expect(given?.aborted).toBe(true);
});

it('upgradeCluster throws at the end if the plugin of a mount no longer runs on the new version', async () => {
  const { fake, root, connect, upgrade } = await oldFake();
  await root.sys.auth.enable('staff', { type: 'ldap' });
  const unknown = connect(rewriting(fake.transport, text => text.replaceAll('"ldap"', '"other"')));
  await expect(upgrade({}, {}, unknown)).rejects.toThrow('the plugin of auth/staff/ (other) does not run');
  expect((await upgrade()).nextSteps[0]).toContain('auth/staff/ does not work');
});

describe('a rolling restart', () => {
  const rolling = { to: undefined, backup: undefined, admin: undefined };

  it.each(['shamir', 'transit'])('restarts each node once, with a %s seal', async seal => {
    const { fake, upgrade, states } = await oldFake({ seal });
    const { nodes, nextSteps } = await upgrade({
      ...rolling,
      async restart({ id }) {
        fake.kill(id);
        for (let turn = 0; turn < 5; turn++) await setImmediate();
        fake.restart(id);
      },
    });
    expect(nodes.map(({ id }) => id)).toEqual(['node2', 'node3', 'node1']);
    expect(nextSteps).toEqual([]);
    expect(await states()).toEqual(['2.6.2', '2.6.2', '2.6.2']);
  });

  it('fails on a single-node cluster that was left sealed, unless takeOver is set', async () => {
    const { fake, upgrade, states } = await oldFake({ nodes: 1 });
    const plan = { ...rolling, allowDowntime: true, restart: () => fake.restart('node1') };
    plan.restart();
    await expect(upgrade(plan)).rejects.toThrow('set "takeOver"');
    await upgrade(plan, { takeOver: true });
    expect(await states()).toEqual(['2.6.2']);
  });

  it('sends no key share to a server process that is still shutting down', async () => {
    const { fake, connect, upgrade, states } = await oldFake();
    const stopping = new Map<string, { readonly id: string; readonly untilMs: number }>();
    const early: string[] = [];
    const vault = connect(async request => {
      const node = stopping.get(request.origin);
      if (node !== undefined && fake.clock.now() >= node.untilMs) {
        stopping.delete(request.origin);
        fake.restart(node.id);
      } else if (node !== undefined && request.onCertificate) {
        throw Object.assign(new Error('refused'), { code: 'ECONNREFUSED' });
      } else if (node !== undefined && request.path.endsWith('/unseal')) early.push(node.id);
      return await fake.transport(request);
    });
    const restart = ({ id, address }: { id: string; address: string }): void => {
      fake.seal(id);
      stopping.set(address, { id, untilMs: fake.clock.now() + 10_000 });
    };
    await upgrade({ ...rolling, restart }, {}, vault);
    expect([early, stopping.size]).toEqual([[], 0]);
    expect(await states()).toEqual(['2.6.2', '2.6.2', '2.6.2']);
  });

  it.each(['shamir', 'transit'])(
    'detects a restart that completes between two polls, with the seal %s',
    async seal => {
      const { fake, upgrade } = await oldFake({ seal });
      const { unchecked } = await upgrade({ ...rolling, restart: ({ id }) => fake.restart(id) });
      expect(unchecked.join()).not.toContain('restarted');
    },
  );

  it('sends no share to a node that was sealed and not restarted', async () => {
    const { fake, upgrade, states } = await oldFake();
    await expect(upgrade({ ...rolling, restart: ({ id }) => fake.seal(id) })).rejects.toThrow(
      'node2 was sealed but not restarted, and got no share',
    );
    expect(await states()).toEqual(['2.6.2', 'sealed', '2.6.2']);
  });

  it('does not mistake an expired connection to a sealed node for a restart, and sends that node no share', async () => {
    const { fake, connect, upgrade, states } = await oldFake();
    let sealedPolls: number | undefined;
    const vault = connect(async request => {
      const response = await fake.transport(request);
      if (request.connectionWatch && sealedPolls !== undefined && ++sealedPolls === 5)
        request.connectionWatch.responded('new');
      return response;
    });
    const restart = ({ id }: { id: string }): void => {
      fake.seal(id);
      sealedPolls = 0;
    };
    await expect(upgrade({ ...rolling, restart }, {}, vault)).rejects.toThrow(
      'node2 was sealed but not restarted',
    );
    expect(await states()).toEqual(['2.6.2', 'sealed', '2.6.2']);
  });

  it('does not mistake one failed poll for a restart', async () => {
    const { fake, connect, upgrade } = await oldFake();
    let failPoll: (() => void) | undefined;
    const vault = connect(async request => {
      if (failPoll === undefined) return await fake.transport(request);
      failPoll();
      failPoll = undefined;
      return responseOf(502, '');
    });
    const restart = (): Promise<void> =>
      new Promise(resolve => {
        failPoll = () => void setImmediate().then(resolve);
      });
    await expect(upgrade({ ...rolling, restart }, {}, vault)).rejects.toThrow('node2 still runs 2.6.2');
  });

  it.each<[string, (old: OldFake) => Transport]>([
    [
      'the transport does not report whether the connection was reused',
      ({ fake }) =>
        request =>
          fake.transport({ ...request, connectionWatch: undefined }),
    ],
    [
      'a proxy may have kept the connection open',
      ({ fake }) =>
        rewriting(
          request => {
            request.connectionWatch?.responded('same');
            return fake.transport({ ...request, connectionWatch: undefined });
          },
          text => text.replaceAll(/("api_address":"http:..)127.0.0.1/g, '$1internal'),
        ),
    ],
  ])('trusts the "restart" callback, and reports the restart as unverified, if %s', async (_, transport) => {
    const old = await oldFake();
    const addresses = Object.fromEntries(old.fake.nodes.map(({ id, url }) => [id, url]));
    const plan: Partial<UpgradePlan> = { ...rolling, addresses, restart: ({ id }) => old.fake.restart(id) };
    const { unchecked } = await old.upgrade(plan, {}, old.connect(transport(old)));
    expect(unchecked).toContain('whether node2 restarted: it was never seen down');
    expect(await old.states()).toEqual(['2.6.2', '2.6.2', '2.6.2']);
  });

  it('fails, and leaves the node sealed, if a node comes back with another version', async () => {
    const { upgrade, states } = await oldFake();
    await expect(upgrade(rolling)).rejects.toThrow('came back with 2.7.2 instead of 2.6.2');
    expect(await states()).toEqual(['2.6.2', 'sealed', '2.6.2']);
  });

  it('reports a restart as unverified if a node with auto-unseal was never seen down', async () => {
    const { upgrade } = await oldFake({ seal: 'transit' });
    expect((await upgrade({ ...rolling, restart() {} })).unchecked[0]).toContain('whether node2 restarted');
  });
});

import { describe, expect, it, vi } from 'vitest';
import type { VaultClient } from '../../../../src/client.ts';
import { fetchTransport } from '../../../../src/http/fetch-transport.ts';
import type { Transport } from '../../../../src/http/transport.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/bootstrap/bootstrap-cluster.ts';
import { addNode } from '../../../../src/lifecycle/members/add-node.ts';
import { promoteNode } from '../../../../src/lifecycle/members/change-member.ts';
import { joinNode } from '../../../../src/lifecycle/members/join-node.ts';
import { replaceNode } from '../../../../src/lifecycle/members/replace-node.ts';
import { unsealNode } from '../../../../src/seal/unseal-node.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { failure } from '../../../support/failure.ts';
import { unsealedCluster } from '../../../support/fake-cluster.ts';

/** Three members of one version, led by node1, and an empty node4 of another. `blocked` paths are denied. */
function withNewNode(flavor: FakeFlavor, ofNewNode: FakeFlavor, blocked?: RegExp) {
  const { fake, token, shares, ...cluster } = unsealedCluster({ flavor });
  fake.restart(fake.add().id, { flavor: ofNewNode });
  const deny = fetchTransport(async () => Response.json({ errors: ['permission denied'] }, { status: 403 }));
  const transport: Transport = request => (blocked?.test(request.path) ? deny : fake.transport)(request);
  const nodeOf = (id: string) => cluster.nodeOf(id, { transport });
  const at = (id: string): VaultClient => nodeOf(id).vault.withToken(token);
  const bootstrap = (planOnly: boolean) =>
    bootstrapCluster(
      fake.nodes.map(({ id }) => nodeOf(id)),
      { init: { secret_shares: 5, secret_threshold: 3 }, onKeys: () => {} },
      { shares, token, planOnly },
    );
  const install = async (id: string, other: FakeFlavor): Promise<void> => {
    fake.restart(id, { flavor: other });
    await unsealNode(at(id), shares);
  };
  return {
    fake,
    at,
    nodeOf,
    bootstrap,
    install,
    vault: at('node1'),
    node: nodeOf('node4'),
    join: { shares },
  };
}

type Setup = ReturnType<typeof withNewNode>;

/** Each returns the next steps of its report. */
const calls = {
  joinNode: ({ vault, node, join }) =>
    joinNode(node, { ...join, member: vault }).then(({ nextSteps }) => nextSteps),
  addNode: ({ vault, node, join }) => addNode(vault, node, join).then(({ nextSteps }) => nextSteps),
  replaceNode: async ({ vault, node, join }) =>
    (await replaceNode(vault, { oldId: 'node3', node, join })).nextSteps,
  bootstrapCluster: async ({ bootstrap }) => (await bootstrap(false)).nextSteps,
} satisfies Record<string, (setup: Setup) => Promise<readonly string[]>>;

/** Returns the next steps that are about a version. */
async function upgradeSteps(call: () => Promise<readonly string[]>): Promise<string[]> {
  return (await call()).filter(step => step.includes('upgrade node'));
}

const cannotLead = expect.stringMatching(/node4 .*2\.6\.\d.*2\.7\.\d.*never become the active node/);

describe.each(Object.entries(calls))('%s', (_, call) => {
  it('rejects an OpenBao 2.6 node before its join request if the leader runs 2.7', async () => {
    const setup = withNewNode('openbao-2.7', 'openbao-2.6');
    expect(await failure(call(setup))).toMatchObject({ code: 'INVALID_INPUT', message: cannotLead });
    expect((await setup.node.vault.sys.sealStatus()).initialized).toBe(false);
    expect((await setup.vault.raft.configuration()).servers).toHaveLength(3);
  });

  it('joins a Vault 1.21 node to a leader on 2.0, and advises once to upgrade the node, in its report and not on the console', async () => {
    using warn = vi.spyOn(console, 'warn');
    expect(await upgradeSteps(() => call(withNewNode('vault-2.0', 'vault-1.21')))).toEqual([
      expect.stringMatching(/upgrade node4 .*1\.21\.\d.*2\.0\.\d/),
    ]);
    expect(warn).not.toHaveBeenCalled();
  });

  it.each(['openbao-2.6', 'openbao-2.7'] as const)(
    'gives no upgrade advice for a node on %s if the leader runs 2.6',
    async flavor => {
      expect(await upgradeSteps(() => call(withNewNode('openbao-2.6', flavor)))).toEqual([]);
    },
  );
});

describe('an OpenBao 2.6 node that joins a leader on 2.7', () => {
  it('is rejected by the dry runs of addNode, replaceNode and bootstrapCluster', async () => {
    const { vault, node, join, bootstrap } = withNewNode('openbao-2.7', 'openbao-2.6');
    expect((await addNode(vault, node, join, { planOnly: true })).plan.refusals).toEqual([cannotLead]);
    const replacing = replaceNode(vault, { oldId: 'node3', node, join }, { planOnly: true });
    expect(await failure(replacing)).toMatchObject({ code: 'INVALID_INPUT', message: cannotLead });
    expect((await bootstrap(true)).conflicts).toMatchObject([{ stopsRun: true, message: cannotLead }]);
  });

  it('passes the dry runs of addNode and replaceNode if nonVoter is set', async () => {
    const { vault, node, join: voter } = withNewNode('openbao-2.7', 'openbao-2.6');
    const join = { ...voter, nonVoter: true };
    const added = await addNode(vault, node, join, { planOnly: true });
    const replaced = await replaceNode(vault, { oldId: 'node3', node, join }, { planOnly: true });
    expect([...added.plan.refusals, ...replaced.plan.refusals]).toEqual([]);
  });

  it('is rejected for its version even if it is empty and reuses the ID of a member', async () => {
    const setup = withNewNode('openbao-2.7', 'openbao-2.6');
    const error = await failure(calls.joinNode({ ...setup, node: { ...setup.node, id: 'node3' } }));
    expect(error.message).toContain('never become the active node');
  });

  it('is rejected if the leader runs exactly 2.7.0', async () => {
    const { fake, vault, node, join } = withNewNode('openbao-2.7', 'openbao-2.6');
    const health = { ...(await vault.sys.health()), version: '2.7.0' };
    fake.faults.on({ path: '/v1/sys/health' }).respond(200, health);
    const { plan } = await addNode(vault, node, join, { planOnly: true });
    expect(plan.refusals).toEqual([expect.stringContaining('the leader runs OpenBao 2.7.0')]);
  });

  it('is also rejected if the client reaches the cluster through a standby', async () => {
    const setup = withNewNode('openbao-2.7', 'openbao-2.6');
    const error = await failure(calls.joinNode({ ...setup, vault: setup.at('node2') }));
    expect(error.message).toEqual(cannotLead);
  });

  it('joins with a warning if the requests that identify the leader are blocked', async () => {
    const setup = withNewNode('openbao-2.7', 'openbao-2.6', /sys\/(health|ha-status)/);
    expect(await upgradeSteps(() => calls.joinNode(setup))).toHaveLength(1);
  });

  it('joins as a permanent non-voter with a warning, and promoteNode warns again', async () => {
    const { vault, node, join } = withNewNode('openbao-2.7', 'openbao-2.6');
    const add = () => addNode(vault, node, { ...join, nonVoter: true }).then(({ nextSteps }) => nextSteps);
    expect(await upgradeSteps(add)).toHaveLength(1);
    expect(await upgradeSteps(async () => (await promoteNode(vault, 'node4')).nextSteps)).toHaveLength(1);
  });

  it('is unsealed with a warning if it is already a member, but replaceNode rejects it as a replacement', async () => {
    const setup = withNewNode('openbao-2.7', 'openbao-2.7');
    await calls.addNode(setup);
    setup.fake.restart('node4', { flavor: 'openbao-2.6' });
    expect(await upgradeSteps(() => calls.joinNode(setup))).toHaveLength(1);
    expect((await failure(calls.replaceNode(setup))).message).toEqual(cannotLead);
  });
});

it("joinNode gives no upgrade advice if the node has the leader's version and joins through an upgraded standby", async () => {
  const setup = withNewNode('openbao-2.6', 'openbao-2.6');
  await setup.install('node2', 'openbao-2.7');
  setup.fake.clock.advance(10_000);
  expect(await upgradeSteps(() => calls.joinNode({ ...setup, vault: setup.at('node2') }))).toEqual([]);
});

it('addNode gives no upgrade advice for a node whose listener hides its version', async () => {
  const { fake, vault, node, join } = withNewNode('vault-2.0', 'vault-1.21');
  const status = { ...(await node.vault.sys.sealStatus()), version: '' };
  fake.faults.on({ path: '/v1/sys/seal-status', node: 'node4' }).respond(200, status);
  expect((await addNode(vault, node, join, { planOnly: true })).nextSteps).toEqual([]);
});

it('a dry run of addNode advises upgrading an older Vault node, and still passes if that node is down', async () => {
  const { fake, vault, node, join } = withNewNode('vault-2.0', 'vault-1.21');
  const dryRun = () => addNode(vault, node, join, { planOnly: true });
  expect(await dryRun()).toMatchObject({
    plan: { refusals: [] },
    nextSteps: [expect.stringMatching(/1\.21/)],
  });
  fake.kill('node4');
  expect(await dryRun()).toMatchObject({ plan: { refusals: [] }, nextSteps: [] });
});

it.each([
  ['vault-1.21', expect.stringContaining('upgrade node4')],
  ['vault-2.0', undefined],
] as const)(
  'the last progress event of addNode has the warnings about a node on %s',
  async (flavor, problem) => {
    const { vault, node, join } = withNewNode('vault-2.0', flavor);
    const onProgress = vi.fn();
    await upgradeSteps(() => addNode(vault, node, join, { onProgress }).then(({ nextSteps }) => nextSteps));
    expect(onProgress.mock.lastCall).toEqual([{ step: 'finished', id: 'node4', done: 3, total: 3, problem }]);
  },
);

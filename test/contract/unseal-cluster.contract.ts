import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { rekeyCluster, unsealCluster } from '../../src/lifecycle/index.ts';
import { mistyped } from '../support/wrong-share.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

// Each test begins with the cluster that the one before it left.
describe('unsealCluster', () => {
  let subject: ReadySubject;
  let vault: VaultClient;
  let shares: readonly string[];
  beforeAll(async () => {
    subject = await startReady({ nodes: 3 });
    vault = subject.connect({ clock: subject.clock });
    shares = subject.unsealKeys;
  });
  afterAll(async () => await subject.stop());

  async function powerCut(returning: readonly SubjectNode[] = subject.nodes): Promise<void> {
    await Promise.all(subject.nodes.map(node => node.kill()));
    await Promise.all(returning.map(node => node.start()));
  }

  it('needs no share if every node is unsealed', async () => {
    const { leader, nodes, nextSteps } = await unsealCluster(vault, []);
    expect([leader, nextSteps]).toEqual([(await subject.active()).address, []]);
    expect(nodes.map(({ changed }) => changed)).toEqual([false, false, false]);
  });

  it('unseals all nodes after a power cut despite a wrong share, and returns with a leader', async () => {
    await powerCut();
    const report = await unsealCluster(vault, [mistyped(shares[0] as string), ...shares.slice(1)]);
    expect(report.wrongShares).toEqual(['shares[0]']);
    expect(report.nodes.map(({ state }) => state).sort()).toEqual(['active', 'standby', 'standby']);
    await subject.root.withNode(report.leader).sys.policies.list();
  });

  it('throws without a quorum, and goes on past a node that is down once there is one', async () => {
    const [first, second] = subject.nodes as [SubjectNode, SubjectNode];
    await powerCut([first]);
    expect((await failure(unsealCluster(vault, shares, { timeoutMs: 2000 }))).code).toBe('NO_ACTIVE_NODE');
    await second.start();
    expect((await unsealCluster(vault, shares)).nodes).toMatchObject([
      { changed: false },
      { changed: true },
      { changed: false, state: 'unreachable', error: { code: 'NETWORK' } },
    ]);
  });

  it('goes on past a node that has missed a rekey, which then takes the previous shares', async () => {
    let newShares: readonly string[] = [];
    await rekeyCluster(vault.withToken(subject.rootToken), {
      backup: false,
      shares,
      secret_shares: 3,
      secret_threshold: 2,
      onKeys({ keys = [] }) {
        newShares = keys;
      },
    });
    await powerCut();
    const report = await unsealCluster(vault, newShares);
    expect(report.nodes).toMatchObject([
      { changed: true },
      { changed: true },
      { state: 'sealed', error: { code: 'SHARES_REJECTED' } },
    ]);
    expect(report.nextSteps).toEqual([expect.stringContaining('previous shares')]);
    expect((await unsealCluster(vault, shares)).nextSteps).toEqual([]);
  });
});

describe('unsealCluster, with a node that joins through retry_join,', () => {
  let subject: ReadySubject;
  beforeAll(async () => {
    subject = await startReady({ nodes: 3, members: 2 });
  });
  afterAll(async () => await subject.stop());

  it('sends it no wrong share, and finishes its join once a member has accepted a set', async () => {
    const [first, second, joining] = subject.nodes as [SubjectNode, SubjectNode, SubjectNode];
    const vault = subject.connect({ clock: subject.clock });
    const node = vault.withNode(joining.address);
    await node.raft.join({ leader_api_addr: first.address, retry: true });
    await subject.eventually('it has begun to join', async () => await node.sys.initialized());
    const shares = [mistyped(subject.unsealKeys[0] as string), ...subject.unsealKeys.slice(1)];
    expect((await unsealCluster(vault, shares)).nextSteps).toEqual([expect.stringContaining('joinNode')]);
    await second.kill();
    await second.start();
    const { nodes } = await unsealCluster(vault, shares);
    expect(nodes.map(({ changed }) => changed)).toEqual([false, true, true]);
  });
});

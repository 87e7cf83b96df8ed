import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import type { RaftConfiguration } from '../../src/raft/routes.ts';
import type { InitResult } from '../../src/sys/routes.ts';
import { allowWarnings } from '../support/process-warnings.ts';
import { failure, responseError } from './errors.ts';
import { fact } from './facts.ts';
import { sharedNode } from './shared.ts';
import { type Subject, type SubjectNode, start, target } from './target.ts';

allowWarnings(/"disable_upgrade_migration" has no effect/);

/* One cluster grows and then shrinks. The tests depend on each other and must run in order. */
let subject: Subject;
let node1: SubjectNode;
let node2: SubjectNode;
let node3: SubjectNode;
let initResult: InitResult;
let root: VaultClient;

beforeAll(async () => {
  subject = await start({ nodes: 3 });
  [node1, node2, node3] = subject.nodes as [SubjectNode, SubjectNode, SubjectNode];
});
afterAll(async () => await subject.stop());

function at(node: SubjectNode): VaultClient {
  return subject.vault.withNode(node.address);
}

async function unseal(node: SubjectNode): Promise<void> {
  for (const key of initResult.keys.slice(0, 2)) await at(node).sys.unseal({ key });
  await subject.eventually(`${node.id} is unsealed`, async () => !(await at(node).sys.sealStatus()).sealed);
}

async function members(): Promise<Record<string, boolean>> {
  const { servers } = await root.raft.configuration();
  return Object.fromEntries(servers.map(({ node_id, voter }) => [node_id, voter]));
}

async function join(node: SubjectNode, leader: SubjectNode = node1): Promise<boolean> {
  return await at(node).raft.join({ leader_api_addr: leader.address });
}

describe('raft.join', () => {
  it('fails with SERVER_ERROR while the node at leader_api_addr is uninitialized', async () => {
    const error = await responseError('SERVER_ERROR', join(node2));
    expect(error.name).toBe('ServerError');
    expect(error.message).toBe(
      'POST /sys/storage/raft/join: 500 failed to join raft cluster: failed to get raft challenge',
    );
    expect(error.attempts).toBe(1);
    expect((await at(node2).sys.sealStatus()).initialized).toBe(false);
  });

  it('rejects a leader_api_addr that is not a base URL', async () => {
    for (const address of ['127.0.0.1:8200', 'https://node1:8200/v1', 'ftp://node1:8200', '']) {
      const error = await failure(at(node2).raft.join({ leader_api_addr: address }));
      expect(error.message).toBe(
        'leader_api_addr: must be the base URL of a member, such as https://node1:8200, without a path',
      );
    }
  });

  it('setup: the first node becomes the leader and only voter after init and unseal', async () => {
    initResult = await at(node1).sys.init({ secret_shares: 3, secret_threshold: 2 });
    await unseal(node1);
    root = subject.vault.withToken(initResult.root_token).withNode(node1.address);
    await subject.eventually('node1 is active', async () => (await root.sys.health()).state === 'active');
    const config: RaftConfiguration = await root.raft.configuration();
    expect(config.servers).toEqual([
      {
        node_id: 'node1',
        address: node1.clusterAddress,
        leader: true,
        protocol_version: '3',
        voter: true,
      },
    ]);
    // The others become voters a second after they are seen, not ten. Zero would leave the setting as it is.
    await root.raft.autopilot.configure({ server_stabilization_time: '1s' });
  });

  it('returns true while the joining node is still sealed and not yet a member', async () => {
    expect(await join(node2)).toBe(true);
    expect(await at(node2).sys.sealStatus()).toMatchObject({ initialized: true, sealed: true, t: 2, n: 3 });
    expect(await at(node2).sys.initialized()).toBe(true);
    expect(await members()).toEqual({ node1: true });
  });

  it('without a leader fails on a node that has no data, and is ignored by one that has', async () => {
    await responseError('SERVER_ERROR', at(node2).raft.join({}));
    expect(await at(node1).raft.join({})).toBe(true);
  });

  it('makes a later sys.init on the joining node throw ALREADY_INITIALIZED', async () => {
    const call = at(node2).sys.init({ secret_shares: 1, secret_threshold: 1 });
    await responseError('ALREADY_INITIALIZED', call);
  });

  it('does not complete with wrong shares, and the unseal progress is reset', async () => {
    const { sys } = at(node2);
    await sys.unseal({ key: `${'11'.repeat(32)}01` });
    const error = await responseError('SERVER_ERROR', sys.unseal({ key: `${'22'.repeat(32)}02` }));
    expect(error.message).toMatch(
      /^PUT \/sys\/unseal: 500 error decrypting challenge: .*message authentication failed/s,
    );
    expect(await sys.sealStatus()).toMatchObject({ initialized: true, sealed: true, progress: 0 });
    expect(await members()).toEqual({ node1: true });
  });

  it('completes with the shares of the cluster, although the unseal response still reports sealed', async () => {
    const { sys } = at(node2);
    expect(await sys.unseal({ key: initResult.keys[0] ?? '' })).toMatchObject({ sealed: true, progress: 1 });
    expect(await sys.unseal({ key: initResult.keys[1] ?? '' })).toMatchObject({ sealed: true, progress: 0 });
    expect(await members()).toHaveProperty('node2');
    await subject.eventually('node2 is unsealed', async () => !(await sys.sealStatus()).sealed);
    expect(await sys.health()).toMatchObject({ state: 'standby', status: 429, initialized: true });
  });

  // A retry would start a second background join, whose errors would hide the first failure in the node's log.
  it('retries in the background with retry: true, also through a standby', async () => {
    const joined = await at(node3).raft.join({ leader_api_addr: node2.address, retry: true });
    expect(joined).toBe(false);
    await subject.eventually('it has begun to join', async () => await at(node3).sys.initialized());
    await unseal(node3);
  });

  it("is followed by autopilot's promotion of the node to a voter", async () => {
    await subject.eventually('all nodes are voters', async () => {
      const state = await root.raft.autopilot.state();
      return state?.healthy === true && state.voters.length === 3;
    });
    expect(await members()).toEqual({ node1: true, node2: true, node3: true });
  });

  it('returns true for any leader_api_addr if the node is already a member', async () => {
    expect(await at(node2).raft.join({ leader_api_addr: 'http://127.0.0.1:1' })).toBe(true);
    expect(await members()).toEqual({ node1: true, node2: true, node3: true });
  });
});

describe('autopilot', () => {
  it('reports the servers and the failure tolerance', async () => {
    const state = await root.raft.autopilot.state();
    expect(state).toMatchObject({ healthy: true, failure_tolerance: 1, leader: 'node1' });
    expect([...(state?.voters ?? [])].sort()).toEqual(['node1', 'node2', 'node3']);
    expect(state?.servers['node1']).toMatchObject({
      id: 'node1',
      address: node1.clusterAddress,
      node_status: 'alive',
      healthy: true,
      status: 'leader',
      node_type: 'voter',
      last_contact: '0s',
    });
    expect(state?.servers['node2']).toMatchObject({ status: 'voter', healthy: true });
  });

  it('rejects each setting that servers would ignore, but not a read that is written back', async () => {
    const { autopilot } = root.raft;
    const before = await autopilot.configuration();
    await autopilot.configure({ ...before });
    for (const change of [
      { server_stabilization_time: 0 },
      { last_contact_threshold: '500ms' },
      { max_trailing_logs: 0 },
    ])
      await expect(autopilot.configure(change)).rejects.toMatchObject({ where: Object.keys(change)[0] });
    expect(await autopilot.configuration()).toEqual(before);
  });

  it('stores durations in whole seconds, and changes only the given settings', async () => {
    const { autopilot } = root.raft;
    const before = await autopilot.configuration();
    expect(before).toMatchObject({
      cleanup_dead_servers: false,
      last_contact_threshold: '10s',
      dead_server_last_contact_threshold: '24h0m0s',
      server_stabilization_time: '1s',
      max_trailing_logs: 1000,
    });
    await autopilot.configure({ dead_server_last_contact_threshold: '90m', last_contact_threshold: 15 });
    expect(await autopilot.configuration()).toEqual({
      ...before,
      dead_server_last_contact_threshold: '1h30m0s',
      last_contact_threshold: '15s',
    });
    await autopilot.configure({ dead_server_last_contact_threshold: '24h', last_contact_threshold: '10s' });
    expect(await autopilot.configuration()).toEqual(before);
  });

  it('ignores an Enterprise setting on OpenBao, and rejects it on Vault Community', async () => {
    const { autopilot } = root.raft;
    const change = autopilot.configure({ disable_upgrade_migration: true });
    if (target().line === 'vault-1.21') {
      const { errors } = await responseError('INVALID_REQUEST', change);
      expect(errors).toEqual(['disable_upgrade_migration is only available in Vault Enterprise']);
      expect((await autopilot.configuration())?.disable_upgrade_migration).toBe(false);
    } else {
      await change;
      expect((await autopilot.configuration())?.disable_upgrade_migration).toBeUndefined();
    }
  });

  it('stores 64-bit values of max_trailing_logs and min_quorum without rounding', async () => {
    const { autopilot } = root.raft;
    await autopilot.configure({ max_trailing_logs: 2n ** 62n + 1n, min_quorum: 2n ** 33n });
    expect(await autopilot.configuration()).toMatchObject({
      max_trailing_logs: 2n ** 62n + 1n,
      min_quorum: 2 ** 33,
    });
    await autopilot.configure({ max_trailing_logs: -1 });
    expect((await autopilot.configuration())?.max_trailing_logs).toBe(2n ** 64n - 1n);
    await autopilot.configure({ max_trailing_logs: 1000, min_quorum: 3 });
  });

  it('rejects a setting of zero, which the server would ignore', async () => {
    const { autopilot } = root.raft;
    for (const body of [{ min_quorum: 0 }, { server_stabilization_time: '0s' }]) {
      expect((await failure(autopilot.configure(body))).code).toBe('INVALID_INPUT');
      await root.write('sys/storage/raft/autopilot/configuration', body);
    }
    expect(await autopilot.configuration()).toMatchObject({
      min_quorum: 3,
      server_stabilization_time: '1s',
    });
  });

  it('rejects a dead_server_last_contact_threshold below one minute', async () => {
    const call = root.raft.autopilot.configure({
      cleanup_dead_servers: true,
      dead_server_last_contact_threshold: '30s',
    });
    const error = await responseError('INVALID_REQUEST', call);
    expect(error.errors[0]).toContain('dead_server_last_contact_threshold should not be set to less than 1m');
    expect((await root.raft.autopilot.configuration())?.cleanup_dead_servers).toBe(false);
  });

  it('returns its state through a standby', async () => {
    const state = await subject.vault
      .withToken(initResult.root_token)
      .withNode(node2.address)
      .raft.autopilot.state();
    expect(state?.leader).toBe('node1');
  });
});

describe('raft members', () => {
  it('are listed by sys.haStatus, with exactly one active node', async () => {
    const nodes = await subject.eventually('the active node lists all nodes', async () => {
      const found = await root.sys.haStatus();
      return found.length === 3 && found;
    });
    const active = nodes.filter(node => node.active_node);
    expect(active).toHaveLength(1);
    expect(active[0]).toMatchObject({ api_address: node1.address, last_echo: null });
    expect(nodes.map(node => node.api_address).sort()).toEqual(
      subject.nodes.map(node => node.address).sort(),
    );
  });

  it('all report the same leader', async () => {
    for (const node of subject.nodes) {
      const leader = await at(node).sys.leader();
      expect(leader).toMatchObject({ ha_enabled: true, leader_address: node1.address });
      expect(leader.is_self ?? false).toBe(node === node1);
      expect(leader.raft_committed_index).toBeGreaterThan(0);
    }
  });

  it('cannot be read or changed without a token', async () => {
    for (const call of [
      () => at(node1).raft.configuration(),
      () => at(node1).raft.removePeer('node3'),
      () => at(node1).raft.autopilot.configure({ min_quorum: 1 }),
      () => at(node1).raft.snapshot(),
    ]) {
      await responseError('PERMISSION_DENIED', call());
    }
  });

  const demotes = fact('demotesVoters');
  it.runIf(demotes === 'yes')('are demoted and promoted', async () => {
    await root.raft.demote('node3');
    await subject.eventually('node3 has no vote', async () => (await members())['node3'] === false);
    const again = await responseError('SERVER_ERROR', root.raft.demote('node3'));
    expect(again.message).toBe('POST /sys/storage/raft/demote: 500 server is already a non-voter');
    await root.raft.promote('node3');
    await subject.eventually('node3 has its vote', async () => (await members())['node3'] === true);
    const once = await responseError('SERVER_ERROR', root.raft.promote('node3'));
    expect(once.errors[0]).toContain('server is not a non-voter');
  });

  it.runIf(demotes === 'no')('cannot be demoted or promoted on a product without non-voters', async () => {
    for (const call of [root.raft.demote.bind(root.raft), root.raft.promote.bind(root.raft)]) {
      const error = await responseError('UNSUPPORTED_BY_SERVER', call('node3'));
      expect(error.status).toBe(404);
      expect(error.message).toContain('this server does not support it');
    }
  });

  it('are unchanged by removePeer with an empty or unknown ID', async () => {
    const error = await failure(root.raft.removePeer(''));
    expect(error.message).toBe(
      'server_id: must be the node_id of a member, as the raft configuration lists it',
    );
    await root.raft.removePeer('no-such-node');
    expect(await members()).toEqual({ node1: true, node2: true, node3: true });
  });

  it('leave the raft configuration at once when they are removed', async () => {
    await root.raft.removePeer('node3');
    expect(await members()).toEqual({ node1: true, node2: true });
  });

  it('that were removed report the state "removed" on Vault, and still "standby" on OpenBao', async () => {
    const wanted = fact('removedMember');
    const health = await subject.eventually('node3 reports the expected state', async () => {
      const found = await at(node3).sys.health();
      // Vault reports the removal a moment before it has sealed itself.
      return found.state === wanted.state && found.sealed === wanted.sealed && found;
    });
    expect(health.status).toBe(wanted.status);
    const rejoin = await join(node3).then(
      () => 'joined',
      () => 'rejected',
    );
    expect(rejoin).toBe(wanted.rejoin);
    expect(await members()).not.toHaveProperty('node3');
  });

  it('can rejoin after removal once their data is wiped', async () => {
    await node3.wipe();
    expect(await at(node3).sys.health()).toMatchObject({ state: 'uninitialized' });
    expect(await join(node3)).toBe(true);
    await unseal(node3);
    expect(await members()).toHaveProperty('node3');
    await subject.eventually('node3 votes', async () => (await members())['node3'] === true);
  });

  it('always include a voter, because removePeer throws SERVER_ERROR for the last voter', async () => {
    // Until autopilot has seen its own promotion of node3, it may promote it again and so undo a removal.
    await subject.eventually('autopilot knows that node3 votes', async () =>
      (await root.raft.autopilot.state())?.voters.includes('node3'),
    );
    await root.raft.removePeer('node3');
    await root.raft.removePeer('node2');
    await subject.eventually('node1 is alone', async () => Object.keys(await members()).length === 1);
    const error = await responseError('SERVER_ERROR', root.raft.removePeer('node1'));
    expect(error.errors[0]).toContain('need at least one voter in configuration');
    expect(await members()).toEqual({ node1: true });
  });
});

describe('a server without integrated storage', () => {
  it('rejects every raft call', async () => {
    const { root: other } = await sharedNode();
    for (const call of [
      () => other.raft.configuration(),
      () => other.raft.removePeer('node1'),
      () => other.raft.autopilot.state(),
      () => other.raft.snapshot(),
    ]) {
      const error = await responseError('UNSUPPORTED_BY_SERVER', call());
      expect(error.status).toBe(404);
    }
    const join = other.raft.join({ leader_api_addr: 'http://127.0.0.1:1' });
    expect((await responseError('SERVER_ERROR', join)).errors).toEqual(['raft backend not in use']);
  });
});

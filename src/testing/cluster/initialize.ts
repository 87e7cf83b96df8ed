import { setUpBuiltIns } from '../server/built-ins.ts';
import { PolicyStore } from '../server/policy-store.ts';
import { TokenStore } from '../server/token-store.ts';
import { initializeBarrier, type SealConfig } from '../storage/barrier.ts';
import { kmsKey } from './kms.ts';
import { RaftGroup } from './raft-group.ts';
import { newRaftTlsKey } from './raft-tls.ts';
import type { FakeNode } from './world.ts';

export interface Initialized {
  readonly shares: readonly Uint8Array[];
  readonly unsealKey: Uint8Array;
  readonly rootKey: Uint8Array;
  readonly rootToken: string;
}

/** Initializes a new cluster on a node: keys, first mounts, built-in policies, root token. It stays sealed. */
export function initialize(node: FakeNode, config: SealConfig): Initialized {
  const { facts, world } = node;
  const { random, clock } = world;
  const group = new RaftGroup();
  const { store } = group;
  node.state.group = world.addGroup(group);
  const { seal } = node.state.configured;
  node.state.seal = { type: seal.type, shares: config.shares, threshold: config.threshold };
  const keys = initializeBarrier(store, node.state.seal, random, clock.now(), kmsKey(seal));
  store.put('core/cluster/local/info', {
    name: `vault-cluster-${random.hex(8)}`,
    id: random.uuid(),
    versions: [{ version: facts.version, date: facts.date, atMs: clock.now() }],
  });
  TokenStore.setUp(store, random);
  PolicyStore.setUp(store, facts, clock.now());
  const { core } = node;
  core.audit.setHeaders(facts.defaultAuditedHeaders);
  setUpMounts(node);
  setUpBuiltIns(core);
  const entry = core.tokens.issueRoot();
  if (entry === undefined) throw new Error('the token store is not mounted');
  group.state.peers = [
    {
      id: node.id,
      address: node.clusterAddress,
      voter: true,
      wanted: 'voter',
      stableSinceMs: clock.now(),
      reportsMs: clock.now(),
      changedMs: clock.now(),
      downSinceMs: undefined,
    },
  ];
  group.state.term = 2;
  group.state.rootToken = entry.id;
  if (world.storageType === 'raft')
    group.state.raftTlsKey = newRaftTlsKey(group, {
      term: 0,
      createdSeconds: Math.floor(clock.now() / 1000),
      keyringTerm: 1,
    });
  world.onEvent({ atMs: clock.now(), kind: 'initialized', node: node.id });
  return { ...keys, rootToken: entry.id };
}

function setUpMounts({ core }: FakeNode): void {
  const plain = { default_lease_ttl: 0, max_lease_ttl: 0, force_no_cache: false };
  core.mounts.add({
    path: 'cubbyhole/',
    type: 'cubbyhole',
    description: 'per-token private secret storage',
    local: true,
    config: plain,
  });
  core.mounts.add({
    path: 'identity/',
    type: 'identity',
    description: 'identity store',
    config: { ...plain, passthrough_request_headers: ['Authorization'] },
  });
  core.mounts.add({
    path: 'sys/',
    type: 'system',
    description: 'system endpoints used for control, policy and debugging',
    seal_wrap: true,
    config: { ...plain, passthrough_request_headers: ['Accept'] },
  });
  core.mounts.add({ path: 'auth/token/', type: 'token', description: 'token based credentials' });
}

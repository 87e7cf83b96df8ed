import type { VaultClient } from '../../src/client.ts';
import { entry, entryOptions } from './entry.ts';
import { type StartOptions, type Subject, type SubjectNode, start } from './target.ts';

/** A subject that is initialized, unsealed and, with several nodes, one healthy cluster of voters. */
export interface ReadySubject extends Subject {
  readonly unsealKeys: readonly string[];
  readonly threshold: number;
  readonly rootToken: string;
  /** A client of all nodes with the root token. */
  readonly root: VaultClient;
  /** The node that is active now. */
  active(): Promise<SubjectNode>;
  /** Nodes that are standbys now. */
  standbys(): Promise<readonly SubjectNode[]>;
  /** Returns a client for this node only, without a token. */
  at(node: SubjectNode): VaultClient;
  /** Submits the key shares to a sealed node and waits until it is unsealed. */
  unseal(node: SubjectNode): Promise<void>;
}

export interface ReadyOptions extends StartOptions {
  readonly shares?: number;
  readonly threshold?: number;
  /** How many of the nodes form the cluster; the others are started and join nothing. Default: all. */
  readonly members?: number;
}

/** Starts, initializes and unseals a new subject. The caller stops it. */
export async function startReady(options: ReadyOptions = {}): Promise<ReadySubject> {
  const { shares = 3, threshold = 2, members, ...rest } = options;
  const subject = await start(rest);
  try {
    return await makeReady(subject, shares, threshold, members);
  } catch (error) {
    console.error(subject.logs());
    await subject.stop();
    throw error;
  }
}

async function makeReady(
  subject: Subject,
  shares: number,
  threshold: number,
  members = subject.nodes.length,
): Promise<ReadySubject> {
  const { nodes, vault } = subject;
  const first = nodes[0] as SubjectNode;
  const at = (node: SubjectNode): VaultClient => vault.withNode(node.address);
  const initResult = await at(first).sys.init({ secret_shares: shares, secret_threshold: threshold });
  const unseal = async (node: SubjectNode): Promise<void> => {
    for (const key of initResult.keys.slice(0, threshold)) await at(node).sys.unseal({ key });
    await subject.eventually(`${node.id} is unsealed`, async () => !(await at(node).sys.sealStatus()).sealed);
  };
  await unseal(first);
  await subject.eventually(
    `${first.id} is active`,
    async () => (await at(first).sys.health()).state === 'active',
  );
  const root = vault.withToken(initResult.root_token);
  if (members > 1) {
    const { autopilot } = root.withNode(first.address).raft;
    await autopilot.configure({ server_stabilization_time: '1s' });
    for (const node of nodes.slice(1, members)) {
      await at(node).raft.join({ leader_api_addr: first.address });
      await unseal(node);
    }
    await subject.eventually('every node is a healthy voter', async () => {
      const state = await autopilot.state();
      return state?.healthy === true && state.voters.length === members;
    });
    await autopilot.configure({ server_stabilization_time: '10s' });
  }
  const inState = async (wanted: string): Promise<SubjectNode[]> => {
    const found: SubjectNode[] = [];
    for (const node of nodes) {
      const health = await at(node)
        .sys.health({ timeoutMs: 5000 })
        .catch(() => undefined);
      if (health?.state === wanted) found.push(node);
    }
    return found;
  };
  const options =
    members > 1 ? await entryOptions(subject, (await inState('standby'))[0]?.address ?? '') : {};
  const connect: Subject['connect'] = more => subject.connect({ ...options, ...more });
  // One client is shared, so that a login sees what the root client has just written.
  const through = connect();
  return {
    ...subject,
    connect,
    vault: through,
    unsealKeys: initResult.keys,
    threshold,
    rootToken: initResult.root_token,
    root: through.withToken(initResult.root_token),
    at,
    unseal,
    active: async () =>
      await subject.eventually('there is an active node', async () => (await inState('active'))[0]),
    standbys: async () => await inState('standby'),
  };
}

let node: Promise<ReadySubject> | undefined;
let cluster: Promise<ReadySubject> | undefined;

/**
 * Returns the server for tests that need no raft and only change resources with unique names. It is one node, or a
 * cluster of three in a run whose clients do not reach the active node first.
 */
export async function sharedNode(): Promise<ReadySubject> {
  const options = entry() === 'leader' ? ({ storage: 'inmem' } as const) : { nodes: 3 };
  node ??= startReady({ ...options, allowApiAudit: true });
  return await node;
}

/** Returns the shared cluster of three nodes. A test that uses it must undo its changes. */
export async function sharedCluster(): Promise<ReadySubject> {
  cluster ??= startReady({ nodes: 3 });
  return await cluster;
}

/** Makes later tests start new shared servers, because a failed test may have left these unusable. */
export function abandonSharedServers(): void {
  node = undefined;
  cluster = undefined;
}

let counter = 0;

/** A name that no other test of this run uses. */
export function unique(what: string): string {
  counter += 1;
  return `${what}-${process.pid.toString(36)}-${counter}`;
}

import { checkArithmetic, checkAudit, checkNow, couldLead } from './cluster-invariants.ts';
import { heal, joinNode, ops, readSecret, restart, unseal, weights, wipe } from './cluster-ops.ts';
import { ClusterRig } from './cluster-rig.ts';
import { InvariantError, invariant } from './invariant-error.ts';

export interface RunReport {
  readonly seed: number;
  readonly flavor: string;
  readonly nodes: number;
  readonly exchanges: number;
  readonly elections: number;
  readonly restores: number;
  /** A hash of all requests, responses, audit lines and events. */
  readonly digest: string;
  /** The invariant that did not hold, and where. */
  readonly broken: string | undefined;
  /** The transcript, if `keepLines` was set. */
  readonly lines: readonly string[];
}

/** Creates a cluster from a seed, applies random operations, and checks the invariants. */
export async function runCluster(
  seed: number,
  options: { readonly keepLines?: boolean } = {},
): Promise<RunReport> {
  const rig = new ClusterRig(seed, options.keepLines ?? false);
  const steps = 40 + rig.chance.below(60);
  let at = 'the beginning';
  let broken: string | undefined;
  try {
    await enableAudit(rig);
    for (let step = 0; step < steps; step++) {
      const name = rig.chance.weighted(weights);
      at = `step ${step}, ${name}`;
      await ops[name](rig, rig.chance.pick(rig.ids));
      checkNow(rig);
    }
    at = 'the recovery';
    await recover(rig);
  } catch (error) {
    if (!(error instanceof InvariantError)) throw new Error(`seed ${seed}, at ${at}`, { cause: error });
    broken = `seed ${seed}, at ${at}: ${error.message}`;
  }
  for (const line of rig.cluster.audit.lines()) rig.log(line);
  for (const event of rig.cluster.trace()) rig.log(JSON.stringify(event));
  const happened = (kind: string): number => rig.cluster.trace().filter(event => event.kind === kind).length;
  return {
    seed,
    flavor: rig.cluster.flavor,
    nodes: rig.ids.length,
    exchanges: rig.exchanges,
    elections: happened('elected'),
    restores: happened('restored'),
    digest: rig.digest(),
    broken,
    lines: rig.lines,
  };
}

/** Vault has no audit devices in its configuration. */
async function enableAudit(rig: ClusterRig): Promise<void> {
  if (rig.openbao) return;
  const device = { type: 'file', options: { file_path: 'audit.log' } };
  for (let turn = 0; turn < 100; turn++) {
    const { body } = await rig.request('node1', 'GET', 'sys/audit');
    if (body.data?.['file/'] !== undefined) break;
    await rig.request('node1', 'POST', 'sys/audit/file', device);
  }
  rig.cluster.audit.clear();
  rig.completedIds.length = 0;
}

/**
 * Heals the network, and restarts and unseals all nodes. The cluster must then be healthy and hold every confirmed
 * write.
 */
async function recover(rig: ClusterRig): Promise<void> {
  const { cluster } = rig;
  cluster.faults.clear();
  heal(rig);
  for (const { id, alive } of cluster.nodes) if (!alive) restart(rig, id);
  rig.pass(3000);
  for (const id of rig.serverIds()) if (cluster.node(id).sealed) await unseal(rig, id);
  invariant(couldLead(rig), 'a quorum of voters is up again', cluster.inspect.raft());
  cluster.clock.advanceUntil(() => cluster.leader() !== undefined, '1m');
  for (const id of rig.ids) {
    if (rig.serverIds().includes(id)) continue;
    wipe(rig, id);
    await joinNode(rig, id);
  }
  rig.pass(60_000);
  checkNow(rig);
  const leader = cluster.leader();
  invariant(leader !== undefined, 'the cluster has a leader again');
  invariant(
    rig.ids.every(id => rig.serverIds().includes(id)),
    'every node is a member again',
    { members: rig.serverIds() },
  );
  await checkArithmetic(rig, leader.id);
  const { body } = await rig.request(leader.id, 'GET', 'sys/storage/raft/autopilot/state');
  invariant(body.data?.['healthy'] === true, 'the cluster is healthy again', body.data);
  for (const key of ['k0', 'k1', 'k2', 'k3']) {
    const held = await readSecret(rig, leader.id, key);
    invariant(held !== undefined, 'the leader serves reads again');
    for (const id of rig.ids) {
      const there = await readSecret(rig, id, key);
      invariant(
        there?.version === held.version && there.word === held.word,
        `${id} has the same data as the leader`,
        {
          key,
          held,
          there,
        },
      );
    }
  }
  await checkAudit(rig, leader.id);
}

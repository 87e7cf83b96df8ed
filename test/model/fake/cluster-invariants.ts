import type { ClusterRig } from './cluster-rig.ts';
import { invariant } from './invariant-error.ts';

/** A leader that has lost its quorum keeps serving for this long. */
const leaseMs = 2600;

/** Checks the invariants that hold at every moment. */
export function checkNow(rig: ClusterRig): void {
  const { cluster } = rig;
  const active = cluster.nodes.filter(node => node.active);
  invariant(
    active.length <= 1,
    'at most one node is active',
    active.map(({ id }) => id),
  );
  const { term, leader, servers } = cluster.inspect.raft();
  rig.traceInvariants.check(rig);
  invariant((active[0]?.id ?? leader) === leader, 'the node that is active is the leader', { leader, term });
  if (leader === undefined) return;
  const known = rig.leaders.get(term);
  invariant(known === undefined || known === leader, 'a term has one leader', { term, known, leader });
  rig.leaders.set(term, leader);
  const node = cluster.node(leader);
  invariant(node.alive && !node.sealed, 'a leader runs and is unsealed', { leader });
  invariant(
    servers.some(({ id, voter }) => id === leader && voter),
    'a leader is a voter',
    { leader, servers },
  );
  if (rig.calmMs <= leaseMs) return;
  invariant(quorumBehind(rig, leader), 'a leader has a quorum behind it', { leader, servers });
}

/** Whether enough voters run, are unsealed and are linked with this node. */
function quorumBehind(rig: ClusterRig, id: string): boolean {
  const voters = rig.cluster.inspect.raft().servers.filter(server => server.voter);
  const up = voters.filter(voter => {
    const node = rig.cluster.node(voter.id);
    return node.alive && !node.sealed && rig.linked(id, voter.id);
  });
  return up.length >= Math.floor(voters.length / 2) + 1;
}

/** Whether any node could lead: a running, unsealed voter with a quorum. */
export function couldLead(rig: ClusterRig): boolean {
  return rig.cluster.inspect
    .raft()
    .servers.some(
      ({ id, voter }) =>
        voter && rig.cluster.node(id).alive && !rig.cluster.node(id).sealed && quorumBehind(rig, id),
    );
}

/** Checks that the voters and the failure tolerance that the leader reports are consistent. */
export async function checkArithmetic(rig: ClusterRig, leader: string): Promise<void> {
  const configured = await rig.request(leader, 'GET', 'sys/storage/raft/configuration');
  const state = await rig.request(leader, 'GET', 'sys/storage/raft/autopilot/state');
  const still = await rig.request(leader, 'GET', 'sys/storage/raft/configuration');
  if (configured.status !== 200 || state.status !== 200 || still.status !== 200) return;
  if (JSON.stringify(configured.body.data) !== JSON.stringify(still.body.data)) return;
  const { servers } = (configured.body.data as { config: { servers: ConfiguredServer[] } }).config;
  const autopilot = state.body.data as unknown as AutopilotState;
  const voters = servers.filter(one => one.voter).map(one => one.node_id);
  invariant(
    same(voters, autopilot.voters) && autopilot.voters[0] === autopilot.leader,
    'autopilot names the voters of the configuration, the leader first',
    { voters, autopilot: autopilot.voters },
  );
  invariant(
    same(
      servers.map(one => one.node_id),
      Object.keys(autopilot.servers),
    ),
    'autopilot knows every server of the configuration',
  );
  invariant(
    servers.filter(one => one.leader).length === 1 && servers.find(one => one.leader)?.voter === true,
    'one server of the configuration leads, a voter',
  );
  const healthy = voters.filter(id => autopilot.servers[id]?.healthy).length;
  const quorum = Math.floor(voters.length / 2) + 1;
  invariant(
    autopilot.failure_tolerance === Math.max(0, healthy - quorum),
    'the failure tolerance is the number of healthy voters beyond the quorum',
    { healthy, quorum, reported: autopilot.failure_tolerance },
  );
  invariant(
    autopilot.healthy === Object.values(autopilot.servers).every(server => server.healthy),
    'the cluster is healthy when every server is',
  );
}

interface ConfiguredServer {
  readonly node_id: string;
  readonly voter: boolean;
  readonly leader: boolean;
}

interface AutopilotState {
  readonly leader: string;
  readonly voters: readonly string[];
  readonly healthy: boolean;
  readonly failure_tolerance: number;
  readonly servers: Readonly<Record<string, { readonly healthy: boolean }>>;
}

/** A sealed node responds with 503 to every request that needs the barrier. */
export async function checkSealed(rig: ClusterRig, id: string): Promise<void> {
  const path = rig.chance.pick([
    'kv/data/k0',
    'sys/mounts',
    'auth/token/lookup-self',
    'sys/leader',
    'nowhere',
  ]);
  const { status, body } = await rig.request(id, 'GET', path);
  if (status === undefined || !rig.cluster.node(id).sealed) return;
  invariant(
    status === 503 && body.errors?.[0] === 'Vault is sealed',
    'a sealed node reports that it is sealed',
    {
      path,
      status,
      errors: body.errors,
    },
  );
}

/** Every completed request is in the audit log, with its response, under the hash of the root token. */
export async function checkAudit(rig: ClusterRig, leader: string): Promise<void> {
  const hashOf = async (input: string): Promise<unknown> => {
    const { body } = await rig.request(leader, 'POST', 'sys/audit-hash/file', { input });
    return body.data?.['hash'];
  };
  const token = await hashOf(rig.rootToken);
  const seen = new Map<string, { requests: number; responses: number }>();
  for (const entry of rig.cluster.audit.entries() as unknown as readonly AuditEntry[]) {
    // A standby writes no request line for a token that it does not know yet.
    if (entry.error === 'please forward to the active node') continue;
    const { id } = entry.request;
    const count = seen.get(id) ?? { requests: 0, responses: 0 };
    seen.set(id, count);
    if (entry.type === 'request') count.requests++;
    else count.responses++;
    invariant(count.responses <= count.requests, 'an audited response follows its audited request', { id });
    const sent = entry.request.client_token;
    invariant(sent === undefined || sent === token, 'the audit log has the hash of the token', {
      path: entry.request.path,
    });
  }
  for (const id of rig.completedIds) {
    const count = seen.get(id);
    invariant(
      count?.requests === 1 && count.responses === 1,
      'a completed request and its response are each audited once',
      {
        id,
        count,
      },
    );
  }
}

interface AuditEntry {
  readonly type: 'request' | 'response';
  readonly error?: string;
  readonly request: { readonly id: string; readonly path: string; readonly client_token?: string };
}

function same(one: readonly string[], other: readonly string[]): boolean {
  return [...one].sort().join() === [...other].sort().join();
}

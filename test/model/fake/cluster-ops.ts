import { checkArithmetic, checkSealed } from './cluster-invariants.ts';
import type { ClusterRig, Reply } from './cluster-rig.ts';
import { invariant } from './invariant-error.ts';
import type { Held, Written } from './secret-model.ts';
import { cleanUp } from './trace-invariants.ts';

/** One operation of a run, applied to the given node. */
type Op = (rig: ClusterRig, id: string) => Promise<void> | void;

const secretKeys = ['k0', 'k1', 'k2', 'k3'] as const;
const mostNodes = 7;
const restoreMs = 6000;

export type OpName =
  | 'write'
  | 'read'
  | 'kill'
  | 'restart'
  | 'seal'
  | 'unseal'
  | 'requestSealed'
  | 'stepDown'
  | 'pause'
  | 'resume'
  | 'partition'
  | 'clog'
  | 'lag'
  | 'heal'
  | 'addNode'
  | 'removeNode'
  | 'rejoinNode'
  | 'promote'
  | 'demote'
  | 'cleanUpDead'
  | 'arithmetic'
  | 'snapshot'
  | 'restore'
  | 'passTime';

export const ops: Readonly<Record<OpName, Op>> = {
  write,
  read,
  kill: (rig, id) => rig.disturb(`kill ${id}`, () => rig.cluster.kill(id)),
  restart: (rig, id) => {
    const dead = rig.cluster.nodes.filter(node => !node.alive).map(node => node.id);
    if (dead.length > 0) restart(rig, rig.chance.pick(dead));
    else if (rig.chance.odds(0.2)) restart(rig, id);
  },
  seal,
  unseal: async rig => {
    const sealed = rig.cluster.nodes.filter(node => node.alive && node.sealed && !rig.paused.has(node.id));
    if (sealed.length > 0) await unseal(rig, rig.chance.pick(sealed).id);
  },
  requestSealed: async (rig, id) => {
    const { sealed, alive } = rig.cluster.node(id);
    if (alive && sealed && !rig.paused.has(id) && rig.serverIds().includes(id)) await checkSealed(rig, id);
  },
  stepDown: async (rig, id) => {
    if (rig.chance.odds(0.5)) stepDown(rig);
    else {
      await rig.request(id, 'PUT', 'sys/step-down');
      rig.disturb('stepped down', () => {});
    }
  },
  pause: (rig, id) => {
    if (!rig.cluster.node(id).alive) return;
    rig.disturb(`pause ${id}`, () => rig.cluster.pause(id));
    rig.paused.add(id);
  },
  resume: (rig, id) => {
    rig.disturb(`resume ${id}`, () => rig.cluster.resume(id));
    rig.paused.delete(id);
  },
  partition: rig => {
    const cut = rig.chance.some(rig.ids, 1 + rig.chance.below(rig.ids.length - 1));
    rig.disturb(`partition ${cut}`, () => rig.cluster.partition(cut));
    for (const id of rig.ids) rig.sides.set(id, cut.includes(id) ? 1 : 0);
  },
  clog: (rig, id) => {
    const ms = 500 + rig.chance.below(12_000);
    rig.disturb(`clog ${id} ${ms}`, () => rig.cluster.clog(id, ms));
    rig.clogged.set(id, rig.now + ms);
  },
  lag: (rig, id) => {
    const entries = rig.chance.below(6);
    rig.disturb(`lag ${id} ${entries}`, () => rig.cluster.lag(id, entries));
  },
  heal,
  addNode: async rig => {
    if (rig.ids.length >= mostNodes) return;
    const { id } = rig.cluster.add();
    rig.log(`add ${id}`);
    await joinNode(rig, id);
  },
  removeNode: async (rig, id) => {
    const leader = rig.cluster.leader()?.id;
    if (leader === undefined || leader === id) return;
    const before = rig.cluster.trace().length;
    await rig.request(leader, 'POST', 'sys/storage/raft/remove-peer', { server_id: id });
    const removed = rig.cluster.trace().slice(before);
    for (const event of removed) if (event.kind === 'removed' && event.node === id) rig.removals.add(event);
    rig.disturb(`removed ${id}`, () => {});
  },
  rejoinNode: async (rig, id) => {
    if (rig.serverIds().includes(id)) return;
    wipe(rig, id);
    await joinNode(rig, id);
  },
  promote: async (rig, id) => {
    const leader = rig.cluster.leader()?.id;
    if (leader === undefined) return;
    await rig.request(leader, 'POST', 'sys/storage/raft/promote', { server_id: id });
    rig.disturb(`promoted ${id}`, () => {});
  },
  demote: async (rig, id) => {
    const leader = rig.cluster.leader()?.id;
    if (leader === undefined) return;
    await rig.request(leader, 'POST', 'sys/storage/raft/demote', { server_id: id });
    rig.disturb(`demoted ${id}`, () => {});
  },
  cleanUpDead: async rig => {
    const leader = rig.cluster.leader()?.id;
    if (leader === undefined) return;
    await rig.request(leader, 'POST', 'sys/storage/raft/autopilot/configuration', {
      cleanup_dead_servers: true,
      ...cleanUp,
    });
  },
  arithmetic: async rig => {
    const leader = rig.cluster.leader()?.id;
    if (leader !== undefined && !rig.paused.has(leader)) await checkArithmetic(rig, leader);
  },
  snapshot,
  restore,
  passTime: rig => rig.pass(rig.chance.below(rig.chance.odds(0.2) ? 60_000 : 6000)),
};

/** The relative frequency of each operation. */
export const weights: Readonly<Record<OpName, number>> = {
  write: 30,
  read: 30,
  kill: 4,
  restart: 6,
  seal: 3,
  unseal: 10,
  requestSealed: 2,
  stepDown: 2,
  pause: 1,
  resume: 2,
  partition: 5,
  clog: 2,
  lag: 5,
  heal: 7,
  addNode: 1.5,
  removeNode: 1.5,
  rejoinNode: 2,
  promote: 1,
  demote: 1,
  cleanUpDead: 0.5,
  arithmetic: 2,
  snapshot: 5,
  restore: 4,
  passTime: 12,
};

/** Returns the version and value in a KV v2 response. */
function heldIn(reply: Reply): Held | undefined {
  const data = reply.body.data as
    | { readonly data: { readonly word?: string } | null; readonly metadata: { readonly version: number } }
    | undefined;
  if (reply.status === 200 && data) return { version: data.metadata.version, word: data.data?.word ?? '' };
  const missing = reply.status === 404 && reply.body.errors?.length === 0;
  return missing ? { version: 0, word: '' } : undefined;
}

async function write(rig: ClusterRig, id: string): Promise<void> {
  const key = rig.chance.pick(secretKeys);
  const word = rig.nextWord();
  const known = rig.chance.pick(rig.secrets.heldBy(key)).version;
  const cas = rig.chance.odds(0.5) ? known + (rig.chance.odds(0.15) ? 1 : 0) : undefined;
  const isCurrent = rig.cluster.flavor === 'openbao-2.7' && rig.chance.odds(0.7);
  // The index of a write whose response was lost is unknown, so no standby waits for it.
  const hasIndex = isCurrent && rig.secrets.heldBy(key).length === 1;
  const mayBeBehind = rig.openbao && !hasIndex && rig.cluster.leader()?.id !== id;
  const body = { data: { word }, ...(cas !== undefined && { options: { cas } }) };
  const reply = isCurrent
    ? await rig.requestConsistent(id, 'POST', `kv/data/${key}`, body)
    : await rig.request(id, 'POST', `kv/data/${key}`, body);
  const outcome = outcomeOf(reply);
  // A standby checks `cas` against its own copy, which may be stale.
  const isInconclusive = outcome.kind === 'cas-mismatch' && mayBeBehind;
  rig.secrets.wrote(key, word, cas, isInconclusive ? { kind: 'not-done' } : outcome);
}

function outcomeOf({ status, lost, body }: Reply): Written {
  const text = body.errors?.[0] ?? '';
  if (status === 200) return { kind: 'confirmed', version: Number(body.data?.['version']) };
  if (status === 400 && text.includes('check-and-set parameter did not match'))
    return { kind: 'cas-mismatch' };
  if (status === 307 || status === 503 || lost === 'ECONNREFUSED' || lost === 'GAVE_UP')
    return { kind: 'not-done' };
  if (status === 500 && text.startsWith('local node not active')) return { kind: 'not-done' };
  // A token is not known to a node that never had the storage of this cluster.
  invariant(status === undefined || status === 500, 'a write fails only in an expected way', {
    status,
    text,
  });
  return { kind: 'unknown' };
}

async function read(rig: ClusterRig, id: string): Promise<void> {
  const key = rig.chance.pick(secretKeys);
  await readSecret(rig, id, key);
}

/** Reads a key, and checks that the model allows the result. */
export async function readSecret(rig: ClusterRig, id: string, key: string): Promise<Held | undefined> {
  // A standby's response may be in flight while that node is elected.
  const led = rig.cluster.leader()?.id === id;
  const reply = await rig.request(id, 'GET', `kv/data/${key}`);
  const found = heldIn(reply);
  if (found === undefined) return undefined;
  const local = rig.openbao && !(led && rig.cluster.leader()?.id === id);
  if (!local) rig.secrets.read(key, found);
  if (local || rig.openbao) rig.secrets.readOn(id, key, found);
  return found;
}

/** Steps down, and checks that the leader or the term has changed. */
function stepDown(rig: ClusterRig): void {
  const before = rig.cluster.inspect.raft();
  rig.disturb('step down', () => rig.cluster.stepDown());
  const after = rig.cluster.inspect.raft();
  invariant(
    before.leader === undefined || after.leader !== before.leader || after.term > before.term,
    'a leader that stepped down no longer leads in that term',
    { before, after },
  );
}

async function seal(rig: ClusterRig, id: string): Promise<void> {
  if (rig.chance.odds(0.5)) rig.disturb(`seal ${id}`, () => rig.cluster.seal(id));
  else {
    await rig.request(id, 'PUT', 'sys/seal');
    rig.disturb('sealed', () => {});
  }
}

export function restart(rig: ClusterRig, id: string): void {
  rig.disturb(`restart ${id}`, () => rig.cluster.restart(id));
  rig.paused.delete(id);
}

/** Submits a threshold of randomly chosen shares. */
export async function unseal(rig: ClusterRig, id: string): Promise<void> {
  await rig.request(id, 'PUT', 'sys/unseal', { reset: true }, '');
  for (const key of rig.chance.some(rig.keys, rig.threshold)) {
    const once = await rig.request(id, 'PUT', 'sys/unseal', { key }, '');
    // The last share resets the progress of a joining node to 0.
    if (!(Number(once.body['progress']) > 0) || !rig.chance.odds(0.2)) continue;
    const twice = await rig.request(id, 'PUT', 'sys/unseal', { key }, '');
    // A 500 means that the node was removed from the cluster meanwhile.
    if (once.status !== 200 || ![200, 400].includes(twice.status ?? 0) || !rig.cluster.node(id).sealed)
      continue;
    invariant(twice.body['progress'] === once.body['progress'], 'a share that is entered twice counts once', {
      once: once.body['progress'],
      twice: twice.body['progress'] ?? twice.status,
    });
  }
  rig.disturb(`unsealed ${id}`, () => {});
}

export function heal(rig: ClusterRig): void {
  rig.disturb('heal', () => rig.cluster.heal());
  rig.sides.clear();
  rig.paused.clear();
  rig.clogged.clear();
}

export function wipe(rig: ClusterRig, id: string): void {
  rig.disturb(`wipe ${id}`, () => rig.cluster.wipe(id));
  rig.paused.delete(id);
  rig.secrets.forget(id);
}

export async function joinNode(rig: ClusterRig, id: string): Promise<void> {
  const leader = rig.cluster.leader();
  if (leader === undefined) return;
  const nonVoter = rig.openbao && rig.chance.odds(0.2);
  await rig.request(
    id,
    'POST',
    'sys/storage/raft/join',
    { leader_api_addr: leader.url, ...(nonVoter && { non_voter: true }) },
    '',
  );
  await unseal(rig, id);
}

async function snapshot(rig: ClusterRig): Promise<void> {
  const leader = rig.cluster.leader()?.id;
  if (leader === undefined) return;
  const held = rig.secrets.copy();
  const { status, bytes } = await rig.request(leader, 'GET', 'sys/storage/raft/snapshot');
  if (status === 200 && rig.cluster.leader()?.id === leader) rig.snapshots.push({ archive: bytes, held });
}

async function restore(rig: ClusterRig): Promise<void> {
  const before = rig.cluster.inspect.raft();
  if (rig.snapshots.length === 0 || rig.cluster.leader() === undefined || before.leader === undefined) return;
  const { archive, held } = rig.chance.pick(rig.snapshots);
  const { status } = await rig.request(before.leader, 'POST', 'sys/storage/raft/snapshot', archive);
  const accepted = rig.cluster.trace().length;
  const disturbed = rig.chance.odds(0.3);
  if (disturbed) {
    rig.pass(rig.chance.below(restoreMs));
    const { leader } = before;
    if (rig.chance.odds(0.5)) rig.disturb(`kill ${leader}`, () => rig.cluster.kill(leader));
    else stepDown(rig);
  }
  rig.pass(restoreMs);
  const after = rig.cluster.inspect.raft();
  const since = rig.cluster.trace().slice(accepted);
  const applied = since.findIndex(({ kind }) => kind === 'restored');
  const elected = since.findIndex(({ kind }) => kind === 'elected');
  invariant(
    applied === -1 || elected === -1 || applied < elected,
    'a pending restore is lost with the leader that accepted it',
  );
  const surely = status === 204 && !disturbed && before.leader === after.leader && before.term === after.term;
  rig.secrets.restored(held, !surely);
}

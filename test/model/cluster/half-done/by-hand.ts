/** What operators do without this package. A node keeps its configuration until someone changes it. */
import { makeLeader } from '../make-leader.ts';
import { invariant, running, type ShareSet } from '../model.ts';
import { caughtUp, request, until } from '../requests.ts';
import type { SealType } from '../site.ts';
import { configOf, type Ledger, type Seals } from './ledger.ts';

/** Polls for a limited time, because a half-done operation can leave the cluster out of service. */
async function within<Found>(
  { model }: Ledger,
  timeoutMs: number,
  find: () => Promise<Found | false | undefined>,
): Promise<Found | undefined> {
  return await until(model, '', find, timeoutMs).catch(() => undefined);
}

export function findLeader(ledger: Ledger): Promise<string | undefined> {
  const { model } = ledger;
  return within(ledger, 40_000, async () => {
    for (const id of running(model))
      if (
        (await request(model, id, 'sys/leader')).is_self &&
        (await request(model, id, 'sys/health')).status !== 429
      )
        return id;
    return undefined;
  });
}

/** The seal that the cluster's keys are stored under, as far as its leader shows. */
export async function storedSeal(ledger: Ledger): Promise<SealType | undefined> {
  const id = await findLeader(ledger);
  if (id === undefined) return undefined;
  const { type, errors } = await request(ledger.model, id, 'sys/seal-status');
  return (type ?? /seal type of "(\w+)"/.exec(String(errors))?.[1]) as SealType | undefined;
}

/** Restarts a node, and returns whether its process has started. */
export async function start(
  ledger: Ledger,
  id: string,
  seals: Seals = configOf(ledger, id),
): Promise<boolean> {
  const { model } = ledger;
  ledger.configs.set(id, seals);
  if (model.stopped === id) model.stopped = undefined;
  // A real server exits if its data needs a seal that is not configured.
  await model.site.start(id, seals.seal, seals.previous).catch(() => {});
  return (await request(model, id, 'sys/seal-status')).status !== 0;
}

/** Types each of these sets into a node until one unseals it, and returns that set. */
export async function typeSets(
  { model }: Ledger,
  id: string,
  sets: readonly ShareSet[],
): Promise<ShareSet | undefined> {
  const { migration: migrate } = await request(model, id, 'sys/seal-status');
  for (const set of sets) {
    await request(model, id, 'sys/unseal', { reset: true });
    for (const key of set.shares) {
      const { sealed, errors } = await request(model, id, 'sys/unseal', { key, migrate });
      // OpenBao has no status to respond with once a migrating standby is unsealed.
      if (sealed === false || /does not match \w+ type/.test(String(errors))) return set;
      if (sealed === undefined) break;
    }
  }
  await request(model, id, 'sys/unseal', { reset: true });
  return undefined;
}

/** Unseals a running node. One that has needed earlier shares catches up and restarts, as a rekey's report says. */
export async function unseal(ledger: Ledger, id: string): Promise<void> {
  const { model, valid } = ledger;
  const isSealed = async (): Promise<boolean> =>
    (await request(model, id, 'sys/seal-status')).sealed === true;
  const { sealed, initialized, migration, type } = await request(model, id, 'sys/seal-status');
  if (!sealed || !initialized) return;
  if (type !== 'shamir' && !migration && (await within(ledger, 5000, async () => !(await isSealed()))))
    return;
  const set = await typeSets(ledger, id, [...new Set([...valid, ...model.sets.toReversed()])]);
  if (set === undefined || (valid.length === 1 && set === valid[0]) || !(await catchUp(ledger, id))) return;
  model.met('node opened with earlier shares');
  await start(ledger, id);
  await typeSets(ledger, id, [...valid, ...model.sets]);
}

export async function catchUp(ledger: Ledger, id: string): Promise<boolean> {
  if ((await findLeader(ledger)) === undefined) return false;
  return await caughtUp(ledger.model, [id]).then(
    () => true,
    () => false,
  );
}

/** Restarts and unseals a node. If it does not start, its log names the missing seal, which is then configured. */
export async function restart(ledger: Ledger, id: string, seals?: Seals): Promise<void> {
  if (!(await start(ledger, id, seals))) {
    const isMigrated = (await storedSeal(ledger)) !== 'shamir';
    await start(ledger, id, isMigrated ? { seal: 'transit' } : { seal: 'shamir', previous: 'transit' });
  }
  await unseal(ledger, id);
}

/** Starts every member that is down, and unseals every one that is sealed. */
export async function startAll(ledger: Ledger): Promise<void> {
  const { model } = ledger;
  // The others come first, because the member that was stopped may need a leader to catch up with.
  for (const id of [...running(model), ...model.members.filter(one => one === model.stopped)]) {
    const { status, sealed } = await request(model, id, 'sys/seal-status');
    if (status === 0 || sealed) await restart(ledger, id);
  }
}

/** Lets this voter lead, if the cluster can elect it. */
export async function elect(ledger: Ledger, id: string): Promise<boolean> {
  const { model } = ledger;
  const nodes = await Promise.all(running(model).map(one => request(model, one, 'sys/leader')));
  const candidate = nodes[running(model).indexOf(id)];
  if (candidate?.status !== 200 || (await findLeader(ledger)) === undefined) return false;
  return (await within(ledger, model.site.shortcuts ? 10_000 : 90_000, () => makeLeader(model, id))) === true;
}

/** Logs in again, because a restore replaces all tokens, and writes a secret under a new name. */
export async function logInAndWrite(ledger: Ledger): Promise<void> {
  const { model } = ledger;
  const id = await findLeader(ledger);
  if (id === undefined) return;
  const { role_id, secret_id } = model.logins['admin'] ?? {};
  const { auth, status } = await request(model, id, 'auth/approle/login', { role_id, secret_id });
  invariant(3, status !== 400 && status !== 403, 'the administrator cannot log in');
  model.token = auth?.client_token ?? model.token;
  const path = `secret/write-${++model.teams}`;
  if ((await request(model, id, path, { value: path })).status === 204)
    ledger.writes = [...ledger.writes, path];
}

/** For the story of a history that fails. */
export async function describeNodes(ledger: Ledger): Promise<string> {
  const { model, valid } = ledger;
  const nodes = await Promise.all(
    model.members.map(async id => {
      const { status, sealed, migration } = await request(model, id, 'sys/seal-status');
      const { is_self } = await request(model, id, 'sys/leader');
      const role = status === 0 ? 'down' : sealed ? 'sealed' : is_self ? 'active' : 'standby';
      const flags = [configOf(ledger, id).seal, role, migration && 'migrating', status === 500 && '500'];
      return `${id}: ${flags.filter(Boolean).join(' ')}`;
    }),
  );
  return `${nodes.join(', ')}; valid: set ${valid.map(set => model.sets.indexOf(set)).join(' or ')}`;
}

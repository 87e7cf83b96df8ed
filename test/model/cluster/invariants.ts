/**
 * What must hold after every step:
 *
 * 1. The shares that the operator believes valid unseal every node after a restart of all. Obsolete shares unseal none.
 * 2. Each kept backup can be decrypted with shares that the operator was advised to keep.
 * 3. Somebody can administer the cluster, or a report announced when that access expires.
 * 4. Reported success is true. No advice destroys what could have been saved. Steps check their own reports too.
 * 5. Through every node, an ordinary token reads the expected secrets, and is denied what its policy denies.
 * 6. Every node can restart in turn, and every voter can lead. Each time, every node applies a new write, and serves the
 *    expected secrets, including those that were written after the step.
 */

import { verifySnapshot } from '../../../src/raft/archive/index.ts';
import { parseShare } from '../../../src/shamir/index.ts';
import { combineAll } from '../../support/combine-all.ts';
import { type Backup, invariant, type Model, running, voidSets } from './model.ts';
import { unsealNamespace } from './namespace.ts';
import { bringBack, createToken, logIn, restart, unseal } from './operator.ts';
import { expectedSecrets, expectReads } from './reads.ts';
import { caughtUp, leader, request, requestLeader, typeShares, until } from './requests.ts';
import { checkSurvivesRestarts } from './survives-restarts.ts';

export async function checkInvariants(model: Model, isAfterProcedure: boolean): Promise<void> {
  await logIn(model);
  // Restarts can seal a namespace, which is no surprise. A restore checks by itself that it has not done so silently.
  await unsealNamespace(model);
  await checkReads(model);
  const { site, birth, stepsLeft } = model;
  const afterRestart = async (): Promise<void> => {
    await checkShares(model);
    await checkBeliefs(model);
  };
  // A restart hides the state that a process holds in memory. If the site cannot undo it, it follows only some steps.
  if (site.aside) {
    await site.aside(() => checkSurvivesRestarts(model));
    await site.aside(afterRestart);
  } else {
    if (birth.restartCheck === 'at the end' ? stepsLeft === 0 : isAfterProcedure)
      await checkSurvivesRestarts(model);
    await (stepsLeft % 5 === 0 ? afterRestart() : checkBeliefs(model));
  }
  await checkBackups(model);
}

async function checkReads(model: Model): Promise<void> {
  const expected = new Map([...expectedSecrets(model), ['sys/mounts', 403]]);
  for (let team = 1; team <= model.teams; team++)
    if (team !== model.team) expected.set(`team-${team}/app`, 403);
  await expectReads(model, await createToken(model, 'ordinary', '1h'), expected, 'invariant 5:');
}

async function checkShares(model: Model): Promise<void> {
  const { stopped, seal } = model;
  await restart(model, running(model));
  for (const id of running(model))
    await (seal === 'shamir' ? tryAllSets(model, id) : unseal(model, id, model.valid));
  if (seal !== 'shamir') await tryAllSets(model, await sealLeader(model));
  await caughtUp(model, running(model));
  await unsealNamespace(model);
  if (stopped === undefined) return;
  await bringBack(model, stopped);
  if (seal === 'shamir') {
    await restart(model, [stopped]);
    await tryAllSets(model, stopped);
  }
  await model.site.stop(stopped);
}

/** Recovery shares unseal a node that was sealed by hand. */
function sealLeader(model: Model): Promise<string> {
  return until(model, 'the leader to seal', async () => {
    const id = await leader(model);
    await request(model, id, 'sys/seal', {});
    return (await request(model, id, 'sys/seal-status')).sealed && id;
  });
}

async function tryAllSets(model: Model, id: string): Promise<void> {
  for (const { shares } of voidSets(model))
    invariant(1, !(await typeShares(model, id, shares)), 'obsolete shares unseal a node');
  invariant(1, await typeShares(model, id, model.valid.shares), `the valid shares do not open ${id}`);
}

async function checkBeliefs(model: Model): Promise<void> {
  const { type, t, n } = await requestLeader(model, 'sys/seal-status');
  const { threshold, shares } = model.valid.scheme;
  invariant(
    4,
    type === model.seal && t === threshold && n === shares,
    'the seal or the scheme is not the reported one',
  );
  const servers = (await requestLeader(model, 'sys/storage/raft/configuration')).data?.config?.servers;
  invariant(3, servers !== undefined, 'the administrator cannot list the members');
  const members = servers.map(server => server.node_id);
  invariant(
    4,
    `${members.sort()}` === `${[...model.members].sort()}`,
    'the members are not the reported ones',
  );
  invariant(
    4,
    (await requestLeader(model, 'secret/app')).data?.value === model.secret,
    'the data is not the reported one',
  );
}

const opened = new WeakSet<Backup>();

/** Recovery shares open no file. They are needed once their backup is restored, and the first invariant tries them then. */
async function checkBackups({ backups, store }: Model): Promise<void> {
  const names = await store.list();
  for (const backup of backups) {
    const { name, set, seal } = backup;
    invariant(4, names.includes(name), 'a backup was deleted, and no report mentioned it');
    invariant(2, !set.destroyed, 'the shares of a kept backup were destroyed');
    if (seal !== 'shamir' || opened.has(backup)) continue;
    const { ok } = await verifySnapshot(store.read(name), {
      unsealKey: combineAll(set.shares.map(parseShare)),
    });
    invariant(2, ok, 'a backup cannot be decrypted with the shares of its time');
    opened.add(backup);
  }
}

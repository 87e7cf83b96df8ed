/** The sixth invariant: the cluster survives a rolling restart, and each change of leader. */

import { makeLeader } from './make-leader.ts';
import { invariant, type Model } from './model.ts';
import { namespaceMount, unsealNamespace } from './namespace.ts';
import { bringBack, createToken, restartAndUnseal } from './operator.ts';
import { expectedSecrets, expectReads } from './reads.ts';
import { leader, request, requestLeader, until } from './requests.ts';

/** Nodes restart one at a time. A restart of all would load the same keys everywhere, and hide a node that has others. */
export async function checkSurvivesRestarts(given: Model): Promise<void> {
  const { stopped, members, site } = given;
  if (stopped !== undefined) await bringBack(given, stopped);
  const model: Model = { ...given, stopped: undefined };
  const token = await createToken(model, 'ordinary', '1h');
  const expected = new Map(expectedSecrets(model));
  const write = async (path: string, value: string): Promise<void> => {
    invariant(6, (await requestLeader(model, path, { value })).status === 204, `${path} cannot be written`);
    expected.set(path, value);
  };
  for (const mount of model.namespaceShare === undefined ? ['secret'] : ['secret', namespaceMount])
    await write(`${mount}/later`, `written at ${site.clock.nowMs()}`);

  const check = async (when: string): Promise<void> => {
    await unsealNamespace(model);
    await write('secret/latest', when);
    await expectApplied(model, when);
    await expectReads(model, token, expected, `invariant 6: ${when},`);
  };
  const first = await leader(model);
  for (const id of [...members.filter(one => one !== first), first]) {
    await restartAndUnseal(model, [id]);
    await check(`after a restart of ${id}`);
  }
  // The leader was restarted last, and the last check has covered its successor.
  const successor = await leader(model);
  for (const id of members.filter(one => one !== successor)) {
    await until(model, `invariant 6: ${id} to become the leader`, () => makeLeader(model, id));
    await check(`while ${id} leads`);
  }
  if (stopped !== undefined) await site.stop(stopped);
}

/** A node that is locked out reports itself as a healthy standby, and may still forward requests. */
async function expectApplied(model: Model, when: string): Promise<void> {
  const { raft_applied_index: goal } = await requestLeader(model, 'sys/leader');
  invariant(6, goal !== undefined, 'the leader reports no index');
  for (const id of model.members) {
    await until(
      model,
      `invariant 6: ${when}, ${id} to apply a new write`,
      async () => ((await request(model, id, 'sys/leader')).raft_applied_index ?? 0) >= goal,
    );
  }
}

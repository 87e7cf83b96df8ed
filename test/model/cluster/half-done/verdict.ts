/** What must hold once every operation is finished. */
import { invariant, type ShareSet } from '../model.ts';
import { caughtUp, request, requestLeader, until } from '../requests.ts';
import { runScript } from '../script.ts';
import { elect, findLeader, logInAndWrite, restart, start, typeSets } from './by-hand.ts';
import type { Ledger } from './ledger.ts';

/** Each voter leads once with the keys that it holds in memory. Then all nodes restart, and use those on their disks. */
export async function checkKeysAndData(ledger: Ledger): Promise<void> {
  const { model } = ledger;
  await logInAndWrite(ledger);
  const { data } = await requestLeader(model, 'sys/storage/raft/configuration');
  for (const { node_id: id } of data?.config?.servers.filter(({ voter }) => voter) ?? []) {
    if (!(await elect(ledger, id))) {
      model.met('voter restarted before it could lead');
      await restart(ledger, id);
      await until(model, `invariant 6: ${id} to become the leader`, () => elect(ledger, id));
    }
    await checkLeader(ledger, `while ${id} leads`);
  }
  await caughtUp(model, model.members);
  await Promise.all(model.members.map(model.site.stop));
  for (const id of model.members) {
    if (!(await start(ledger, id))) await start(ledger, id, { seal: 'transit' });
    const { sealed, type, migration } = await request(model, id, 'sys/seal-status');
    if (!sealed || (type !== 'shamir' && !migration && ledger.configs.get(id)?.previous === undefined))
      continue;
    const retired = model.sets.filter(set => !ledger.valid.includes(set));
    const set = await typeSets(
      ledger,
      id,
      type === 'shamir' || migration ? [...retired, ...ledger.valid] : ledger.valid,
    );
    invariant(1, set !== undefined, `the valid shares do not unseal ${id}`);
    invariant(1, ledger.valid.includes(set), `retired shares unseal ${id}`);
  }
  await checkLeader(ledger, 'after a restart of every node');
}

async function checkLeader(ledger: Ledger, when: string): Promise<void> {
  const { model } = ledger;
  await logInAndWrite(ledger);
  invariant(6, (await findLeader(ledger)) !== undefined, `${when}, no node is active`);
  const working: ShareSet[] = [];
  for (const set of model.sets) {
    const ending = await runScript(model, ({ vault }) =>
      model.product.rehearseShares(vault, set.shares, { takeOver: true }),
    );
    if ('report' in ending && ending.report.proven.length === set.shares.length) working.push(set);
    else if ('code' in ending && !['SHARES_REJECTED', 'INVALID_INPUT'].includes(ending.code))
      throw new Error(`${when}, a rehearsal failed`);
    if ('code' in ending) model.messages.pop();
  }
  invariant(1, working.length > 0, `${when}, no shares work`);
  invariant(
    1,
    working.every(set => ledger.valid.includes(set)),
    `${when}, retired shares work, and those that were reported as valid do not`,
  );
  ledger.valid = working;
  for (const path of ledger.writes)
    invariant(5, (await requestLeader(model, path)).data?.value === path, `${when}, ${path} is lost`);
  for (const path of ledger.undone)
    invariant(
      4,
      (await requestLeader(model, path)).status === 404,
      `${when}, ${path} has outlived a restore`,
    );
}

import { running } from '../model.ts';
import { request } from '../requests.ts';
import { type Kill, runScript, type Script } from '../script.ts';
import { anyOne, pick } from '../step.ts';
import { spare } from '../steps/nodes.ts';
import { catchUp, elect, findLeader, restart, start, startAll, storedSeal, unseal } from './by-hand.ts';
import { type Finish, type Ledger, sharesOf } from './ledger.ts';
import { killsOf, type Operation, operation, patience } from './operation.ts';

async function listedMembers(ledger: Ledger): Promise<readonly string[] | undefined> {
  const id = await findLeader(ledger);
  const response =
    id === undefined ? undefined : await request(ledger.model, id, 'sys/storage/raft/configuration');
  return response?.data?.config?.servers.map(server => server.node_id);
}

/** Empties each of these machines that the cluster does not list. */
export async function forgetUnlisted(ledger: Ledger, ids: readonly string[]): Promise<void> {
  const { model } = ledger;
  const listed = await listedMembers(ledger);
  for (const id of ids.filter(one => listed?.includes(one) === false)) {
    await model.site.wipe(id);
    model.members = model.members.filter(one => one !== id);
    if (model.stopped === id) model.stopped = undefined;
    ledger.toReplace.delete(id);
  }
}

/** A new node is configured with the seal that the cluster has at that moment. */
async function join(ledger: Ledger, id: string, leaves: string | undefined, kill?: Kill): Promise<boolean> {
  const { model } = ledger;
  const seal = await storedSeal(ledger);
  if (seal === undefined) return false;
  if (!model.members.includes(id)) {
    await start(ledger, id, { seal });
    model.members = [...model.members, id];
  }
  const how = seal === 'shamir' ? { shares: sharesOf(ledger) } : {};
  const work = ({ vault, node }: Script): Promise<unknown> =>
    leaves === undefined
      ? model.product.addNode(vault, node(id), how)
      : model.product.replaceNode(vault, { oldId: leaves, node: node(id), join: how }, { stepDown: true });
  const ending = await runScript(model, work, kill);
  if ('killed' in ending) return false;
  await forgetUnlisted(ledger, leaves === undefined ? [id] : [id, leaves]);
  return 'report' in ending;
}

async function changeMembers(
  ledger: Ledger,
  leaves: string | undefined,
  kill: Kill | undefined,
): Promise<Finish | undefined> {
  const { model } = ledger;
  if (model.members.length !== 3) return undefined;
  const id = spare(model);
  if ((await join(ledger, id, leaves, kill)) || !model.members.includes(id)) return undefined;
  return async () => {
    if (model.members.includes(id) && (await join(ledger, id, leaves))) return;
    await forgetUnlisted(ledger, model.members);
  };
}

/** Replaces the members that a restore has locked out. */
export async function replaceLockedOut(ledger: Ledger): Promise<void> {
  const { model } = ledger;
  for (const id of ledger.toReplace) {
    await model.site.stop(id);
    const active = await findLeader(ledger);
    if (active !== undefined) await request(model, active, 'sys/storage/raft/remove-peer', { server_id: id });
    await forgetUnlisted(ledger, [id]);
    await join(ledger, id, undefined);
  }
  ledger.toReplace.clear();
}

async function upgrade(ledger: Ledger, kill?: Kill): Promise<boolean> {
  const { model } = ledger;
  const { site, product } = model;
  const plan = {
    shares: sharesOf(ledger),
    restart({ id }: { readonly id: string }) {
      site.install('newest', [id]);
      return start(ledger, id);
    },
    ...(site.versions.first !== site.versions.newest && { to: site.versions.newest }),
  };
  const ending = await runScript(
    model,
    ({ vault, store }) =>
      product.upgradeCluster(vault, { ...plan, backup: store }, { ...patience, pauseMs: 0 }),
    kill,
  );
  return 'report' in ending;
}

export const memberChanges: readonly Operation[] = [
  operation('add a node', {
    choices: { kill: killsOf(40) },
    run: (ledger, { kill }, stops) => changeMembers(ledger, undefined, stops ? kill : undefined),
  }),

  operation('replace a node', {
    choices: { which: anyOne, kill: killsOf(70) },
    run: (ledger, { which, kill }, stops) =>
      changeMembers(ledger, pick(ledger.model.members, which), stops ? kill : undefined),
  }),

  operation('upgrade', {
    choices: { kill: killsOf(160) },
    async run(ledger, { kill }, stops) {
      const { model } = ledger;
      if (await upgrade(ledger, stops ? kill : undefined)) return undefined;
      return async isByHand => {
        await startAll(ledger);
        if (!isByHand && (await upgrade(ledger))) return;
        model.site.install('newest');
        const active = await findLeader(ledger);
        for (const id of model.members.toSorted((a, b) => Number(a === active) - Number(b === active))) {
          await restart(ledger, id);
          await catchUp(ledger, id);
        }
      };
    },
  }),
];

export const nodeEvents: readonly Operation[] = [
  operation('election', {
    weight: 4,
    choices: { which: anyOne },
    run: async (ledger, { which }) => void (await elect(ledger, pick(running(ledger.model), which))),
  }),

  operation('stop a node', {
    weight: 3,
    choices: { which: anyOne },
    async run({ model }, { which }) {
      if (model.stopped !== undefined) return;
      model.stopped = pick(model.members, which);
      await model.site.stop(model.stopped);
    },
  }),

  operation('restart a node', {
    choices: { which: anyOne },
    async run(ledger, { which }) {
      const id = pick(ledger.model.members, which);
      if (!ledger.toReplace.has(id)) await restart(ledger, id);
    },
  }),

  operation('power cut', {
    choices: {},
    async run(ledger) {
      const { model } = ledger;
      const ids = running(model);
      await Promise.all(ids.map(model.site.stop));
      for (const id of ids) await start(ledger, id);
      await runScript(model, ({ vault }) => model.product.unsealCluster(vault, sharesOf(ledger), patience));
      for (const id of ids) await unseal(ledger, id);
    },
  }),
];

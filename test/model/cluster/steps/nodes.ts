import * as fc from 'fast-check';
import type { Transport } from '../../../../src/http/transport.ts';
import { makeLeader } from '../make-leader.ts';
import { invariant, type Model, running, wasReported } from '../model.ts';
import { forgetStopped, restart, restartAndUnseal, startStopped } from '../operator.ts';
import { caughtUp, leader, request, typeShares, until } from '../requests.ts';
import { connect, type Kill, kills, reportOf, runToEnd, type Script } from '../script.ts';
import { machineOf, machines } from '../site.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

export function spare({ members }: Model): string {
  return machines.find(machine => !members.map(machineOf).includes(machine)) as string;
}

export async function stopMember(model: Model, which: number): Promise<void> {
  const id = pick(model.members, which);
  // The report of a later restore depends on whether there was an election in between. A history that real servers
  // play must not leave that to chance.
  if (model.site.aside === undefined)
    await until(model, `${id} to become the leader`, () => makeLeader(model, id));
  model.stopped = id;
  await model.site.stop(id);
}

export function sharesToJoin({ seal, valid }: Model): { readonly shares?: readonly string[] } {
  return seal === 'shamir' ? { shares: valid.shares } : {};
}

export async function changeMembers(
  model: Model,
  {
    joins,
    leaves,
    kill,
  }: { readonly joins?: string; readonly leaves?: string; readonly kill?: Kill | undefined },
  change: (script: Script) => Promise<unknown>,
): Promise<void> {
  if (joins) {
    await model.site.start(joins, model.seal);
    model.members = [...model.members, joins];
  }
  let ending = await runToEnd(model, change, kill);
  if ('code' in ending && ending.code === 'QUORUM_AT_RISK') {
    if (model.stopped === undefined) model.met('unsteady cluster');
    await startStopped(model);
    ending = await runToEnd(model, change);
  }
  // On a busy machine, a node of Vault can mark itself as removed while it joins.
  if ('code' in ending && joins && wasReported(model, /was removed from its cluster/)) {
    model.met('unsteady cluster');
    await model.site.wipe(joins);
    await model.site.start(joins, model.seal);
    ending = await runToEnd(model, change);
  }
  if (!wasReported(model, /there is no member/)) reportOf(ending);
  if (leaves === undefined) return;
  await model.site.wipe(leaves);
  model.members = model.members.filter(id => id !== leaves);
  if (model.stopped === leaves) forgetStopped(model);
}

/**
 * Follows "Standbys after a restore" in docs/reference/recovery-steps.md.
 * `nextSteps` advises this restart only if the mounts differ,
 * not the policies.
 */
export async function restartJoined(model: Model, id: string): Promise<void> {
  if (!model.site.isOpenBao || !model.wasRestored) return;
  await restartAndUnseal(model, [id]);
  await caughtUp(model, [id]);
}

/** Restarts a node as a service manager does, while `keepUnsealed` is watching it. */
async function restartGracefully(model: Model, id: string): Promise<void> {
  const { site, product, valid } = model;
  const polls = { succeeded: 0, failed: 0 };
  const through =
    (transport: Transport): Transport =>
    async request => {
      try {
        const response = await transport(request);
        polls.succeeded++;
        return response;
      } catch (error) {
        polls.failed++;
        throw error;
      }
    };
  // The second poll from now starts after this moment, and the first has been evaluated by then.
  const twoMore = async (kind: keyof typeof polls): Promise<void> => {
    const goal = polls[kind] + 2;
    await until(model, 'keepUnsealed to poll', async () => polls[kind] >= goal);
  };
  const events: string[] = [];
  await using _keeping = product.keepUnsealed(connect(model, { clock: site.clock, through }).node(id).vault, {
    shares: valid.shares,
    hold: () => false,
    // The interval is short enough to catch a stopping leader while it reports itself as sealed.
    intervalMs: 200,
    onEvent: ({ type }) => events.push(type),
  });
  await twoMore('succeeded');
  await site.terminate(id);
  await twoMore('failed');
  await site.start(id, model.seal);
  await until(
    model,
    () => `invariant 4: keepUnsealed to unseal ${id} after SIGTERM; it reported [${events}]`,
    async () => events.includes('opened'),
  );
}

export const nodeSteps: readonly Step[] = [
  step('stop a node', {
    weight: 2,
    choices: { which: anyOne },
    when: model => model.stopped === undefined,
    run: (model, { which }) => stopMember(model, which),
  }),

  step('start a node', { choices: {}, when: model => model.stopped !== undefined, run: startStopped }),

  step('add a node', {
    isProcedure: true,
    choices: { kill: kills(50) },
    when: model => model.members.length === 3,
    async run(model, { kill }) {
      const joins = spare(model);
      await changeMembers(model, { joins, kill }, ({ vault, node }) =>
        model.product.addNode(vault, node(joins), sharesToJoin(model)),
      );
      await restartJoined(model, joins);
    },
  }),

  step('remove a node', {
    weight: 2,
    choices: { which: anyOne, kill: kills(30) },
    when: model => model.members.length === 4,
    run(model, { which, kill }) {
      const leaves = pick(model.members, which);
      return changeMembers(model, { leaves, kill }, ({ vault }) =>
        model.product.removeNode(vault, leaves, { stepDown: true }),
      );
    },
  }),

  step('replace a node', {
    isProcedure: true,
    choices: { which: anyOne, kill: kills(80) },
    when: model => model.members.length === 3,
    async run(model, { which, kill }) {
      const [joins, leaves] = [spare(model), pick(model.members, which)];
      await changeMembers(model, { joins, leaves, kill }, ({ vault, node }) =>
        model.product.replaceNode(
          vault,
          { oldId: leaves, node: node(joins), join: sharesToJoin(model) },
          { stepDown: true },
        ),
      );
      await restartJoined(model, joins);
    },
  }),

  step('power cut', {
    choices: { kill: kills(20) },
    async run(model, { kill }) {
      await restart(model, running(model));
      const { nodes } = reportOf(
        await runToEnd(model, ({ vault }) => model.product.unsealCluster(vault, model.valid.shares), kill),
      );
      const unsealed = nodes.filter(({ state }) => state === 'active' || state === 'standby');
      invariant(
        1,
        unsealed.length === running(model).length,
        'the valid shares do not unseal every running node',
      );
      await caughtUp(model, running(model));
    },
  }),

  step('SIGTERM under keepUnsealed', {
    choices: { role: fc.constantFrom('leader', 'leader', 'standby') },
    when: model => model.seal === 'shamir',
    async run(model, { role }) {
      const active = await leader(model);
      model.met(`SIGTERM to a ${role}`);
      await restartGracefully(
        model,
        role === 'leader'
          ? active
          : pick(
              running(model).filter(id => id !== active),
              0,
            ),
      );
    },
  }),

  step('restart under keepUnsealed', {
    choices: { which: anyOne, shares: anyOne },
    when: model => model.seal === 'shamir',
    async run(model, { which, shares }) {
      const id = pick(running(model), which);
      const set = pick(model.sets, shares);
      const events: string[] = [];
      const stop = new AbortController();
      await model.site.start(id, model.seal);
      const keeping = model.product.keepUnsealed(connect(model).node(id).vault, {
        shares: set.shares,
        hold: () => false,
        signal: stop.signal,
        onEvent: ({ type }) => events.push(type),
      });
      const nextEvent = async (): Promise<void> => {
        const count = events.length;
        await until(model, 'keepUnsealed', async () => events.length > count);
      };
      try {
        await nextEvent();
        const { sealed } = await request(model, id, 'sys/seal-status');
        invariant(
          4,
          events.includes('opened') === !sealed && sealed === (set !== model.valid),
          'keepUnsealed misjudges shares',
        );
        if (sealed)
          invariant(
            1,
            await typeShares(model, id, model.valid.shares, nextEvent),
            'keepUnsealed keeps the holders from unsealing',
          );
      } finally {
        stop.abort();
        await keeping;
      }
    },
  }),
];

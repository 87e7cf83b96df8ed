import fc from 'fast-check';
import type { Transport } from '../../../../src/http/transport.ts';
import { ask, caughtUp, leader, typeShares, until } from '../ask.ts';
import { type Life, law, running, wasTold } from '../model.ts';
import { restartAndUnseal, startStopped } from '../operator.ts';
import { connect, type Kill, kills, reportOf, runToEnd, type Script } from '../script.ts';
import { machines } from '../site.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

const spare = ({ members }: Life): string => machines.find(id => !members.includes(id)) as string;

export function sharesToJoin({ seal, valid }: Life): { readonly shares?: readonly string[] } {
  return seal === 'shamir' ? { shares: valid.shares } : {};
}

export async function changeMembers(
  life: Life,
  {
    joins,
    leaves,
    kill,
  }: { readonly joins?: string; readonly leaves?: string; readonly kill?: Kill | undefined },
  change: (script: Script) => Promise<unknown>,
): Promise<void> {
  if (joins) {
    await life.site.start(joins, life.seal);
    life.members = [...life.members, joins];
  }
  let ending = await runToEnd(life, change, kill);
  if ('code' in ending && ending.code === 'QUORUM_AT_RISK') {
    if (life.stopped === undefined) life.met('unsteady cluster');
    await startStopped(life);
    ending = await runToEnd(life, change);
  }
  // On a busy machine, a node of Vault can mark itself as removed while it joins.
  if ('code' in ending && joins && wasTold(life, /was removed from its cluster/)) {
    life.met('unsteady cluster');
    await life.site.wipe(joins);
    await life.site.start(joins, life.seal);
    ending = await runToEnd(life, change);
  }
  if (!wasTold(life, /there is no member/)) reportOf(ending);
  if (leaves === undefined) return;
  await life.site.wipe(leaves);
  life.members = life.members.filter(id => id !== leaves);
  if (life.stopped === leaves)
    Object.assign(life, { stopped: undefined, neededByStopped: [], stoppedNeedsRestart: false });
}

/** "Standbys after a restore" of docs/recovery.md says so. `nextSteps` says so only if the mounts differ, not the policies. */
export async function restartJoined(life: Life, id: string): Promise<void> {
  if (!life.site.isOpenBao || !life.wasRestored) return;
  await restartAndUnseal(life, [id]);
  await caughtUp(life, [id]);
}

/** Restarts a node as a service manager does, while `keepUnsealed` is watching it. */
async function restartGracefully(life: Life, id: string): Promise<void> {
  const { site, product, valid } = life;
  const polls = { answered: 0, failed: 0 };
  const through =
    (transport: Transport): Transport =>
    async request => {
      try {
        const response = await transport(request);
        polls.answered++;
        return response;
      } catch (error) {
        polls.failed++;
        throw error;
      }
    };
  // The second poll from now began after this moment, and the first has been judged by then.
  const twoMore = async (kind: keyof typeof polls): Promise<void> => {
    const goal = polls[kind] + 2;
    await until(life, 'keepUnsealed to poll', async () => polls[kind] >= goal);
  };
  const events: string[] = [];
  await using _keeping = product.keepUnsealed(connect(life, { clock: site.clock, through }).node(id).vault, {
    shares: valid.shares,
    hold: () => false,
    // It is short enough to meet the moment in which a leader that stops says that it is sealed.
    intervalMs: 200,
    onEvent: ({ type }) => events.push(type),
  });
  await twoMore('answered');
  await site.terminate(id);
  await twoMore('failed');
  await site.start(id, life.seal);
  await until(
    life,
    () => `law 4: keepUnsealed to unseal ${id} after SIGTERM; it reported [${events}]`,
    async () => events.includes('opened'),
  );
}

export const nodeSteps: readonly Step[] = [
  step('stop a node', {
    weight: 2,
    choices: { which: anyOne },
    when: life => life.stopped === undefined,
    async run(life, { which }) {
      life.stopped = pick(life.members, which);
      await life.site.stop(life.stopped);
    },
  }),

  step('start a node', { choices: {}, when: life => life.stopped !== undefined, run: startStopped }),

  step('add a node', {
    choices: { kill: kills(50) },
    when: life => life.members.length === 3,
    async run(life, { kill }) {
      const joins = spare(life);
      await changeMembers(life, { joins, kill }, ({ vault, node }) =>
        life.product.addNode(vault, node(joins), sharesToJoin(life)),
      );
      await restartJoined(life, joins);
    },
  }),

  step('remove a node', {
    weight: 2,
    choices: { which: anyOne, kill: kills(30) },
    when: life => life.members.length === 4,
    run(life, { which, kill }) {
      const leaves = pick(life.members, which);
      return changeMembers(life, { leaves, kill }, ({ vault }) =>
        life.product.removeNode(vault, leaves, { stepDown: true }),
      );
    },
  }),

  step('replace a node', {
    choices: { which: anyOne, kill: kills(80) },
    when: life => life.members.length === 3,
    async run(life, { which, kill }) {
      const [joins, leaves] = [spare(life), pick(life.members, which)];
      await changeMembers(life, { joins, leaves, kill }, ({ vault, node }) =>
        life.product.replaceNode(
          vault,
          { oldId: leaves, node: node(joins), join: sharesToJoin(life) },
          { stepDown: true },
        ),
      );
      await restartJoined(life, joins);
    },
  }),

  step('SIGTERM under keepUnsealed', {
    choices: { role: fc.constantFrom('leader', 'leader', 'standby') },
    when: life => life.seal === 'shamir',
    async run(life, { role }) {
      const active = await leader(life);
      life.met(`SIGTERM to a ${role}`);
      await restartGracefully(
        life,
        role === 'leader'
          ? active
          : pick(
              running(life).filter(id => id !== active),
              0,
            ),
      );
    },
  }),

  step('restart under keepUnsealed', {
    choices: { which: anyOne, shares: anyOne },
    when: life => life.seal === 'shamir',
    async run(life, { which, shares }) {
      const id = pick(running(life), which);
      const set = pick(life.sets, shares);
      const events: string[] = [];
      const stop = new AbortController();
      await life.site.start(id, life.seal);
      const keeping = life.product.keepUnsealed(connect(life).node(id).vault, {
        shares: set.shares,
        hold: () => false,
        signal: stop.signal,
        onEvent: ({ type }) => events.push(type),
      });
      const nextEvent = async (): Promise<void> => {
        const count = events.length;
        await until(life, 'keepUnsealed', async () => events.length > count);
      };
      try {
        await nextEvent();
        const { sealed } = await ask(life, id, 'sys/seal-status');
        law(
          4,
          events.includes('opened') === !sealed && sealed === (set !== life.valid),
          'keepUnsealed misjudges shares',
        );
        if (sealed)
          law(
            1,
            await typeShares(life, id, life.valid.shares, nextEvent),
            'keepUnsealed keeps the holders from unsealing',
          );
      } finally {
        stop.abort();
        await keeping;
      }
    },
  }),
];

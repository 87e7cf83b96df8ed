import { ask, typeShares, until } from '../ask.ts';
import { type Life, law, running, wasTold } from '../life.ts';
import { startStopped } from '../operator.ts';
import { connect, type Kill, kills, reportOf, runToEnd, type Script } from '../script.ts';
import { machines } from '../site.ts';
import { anyOne, pick, type Step, step } from '../step.ts';

const spare = ({ members }: Life): string => machines.find(id => !members.includes(id)) as string;
const sharesToJoin = ({ seal, valid }: Life) => (seal === 'shamir' ? { shares: valid.shares } : {});

async function changeMembers(
  life: Life,
  {
    joins,
    leaves,
    kill,
  }: { readonly joins?: string; readonly leaves?: string; readonly kill: Kill | undefined },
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
    Object.assign(life, { stopped: undefined, neededByStopped: [], stoppedLacksKey: false });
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
    run(life, { kill }) {
      const joins = spare(life);
      return changeMembers(life, { joins, kill }, ({ vault, node }) =>
        life.product.addNode(vault, node(joins), sharesToJoin(life)),
      );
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
    run(life, { which, kill }) {
      const [joins, leaves] = [spare(life), pick(life.members, which)];
      return changeMembers(life, { joins, leaves, kill }, ({ vault, node }) =>
        life.product.replaceNode(
          vault,
          { oldId: leaves, node: node(joins), join: sharesToJoin(life) },
          { stepDown: true },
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

/** Nodes that join under unusual conditions. */

import { invariant, type Model, wasReported } from '../model.ts';
import { forgetStopped, restartAndUnseal } from '../operator.ts';
import { leader, request } from '../requests.ts';
import { reportOf, runToEnd, type Script } from '../script.ts';
import { otherId } from '../site.ts';
import { anyOne, pick, type Step, seldom, step } from '../step.ts';
import { changeMembers, restartJoined, sharesToJoin, spare } from './nodes.ts';

export function runsNewest({ site: { versions }, release }: Model): boolean {
  return versions[release] === versions.newest;
}

/** Empties the data directory of a member, and joins it again at the same address. No other member may be down. */
export async function rebuild(model: Model, oldId: string, keepsId = false): Promise<void> {
  const { site, product, members } = model;
  await site.wipe(oldId);
  forgetStopped(model);
  model.members = members.filter(id => id !== oldId);
  await leader(model);
  const joins = keepsId ? oldId : otherId(oldId);
  const join = sharesToJoin(model);
  if (keepsId) reportOf(await runToEnd(model, ({ vault }) => product.removeNode(vault, oldId)));
  await changeMembers(model, { joins }, ({ vault, node }) =>
    keepsId
      ? product.addNode(vault, node(joins), join)
      : product.replaceNode(vault, { oldId, node: node(joins), join }),
  );
  invariant(4, !wasReported(model, /there is no member/), 'a replacement fails although it has succeeded');
  invariant(
    4,
    keepsId || !wasReported(model, /wipe/),
    'a replacement advises wiping the machine of the new node',
  );
  await restartJoined(model, joins);
}

/** Replaces a member with a machine whose image has the previous version. */
async function joinPreviousVersion(model: Model, leaves: string): Promise<void> {
  const { site, product } = model;
  const joins = spare(model);
  const replace = ({ vault, node }: Script): Promise<unknown> =>
    product.replaceNode(
      vault,
      { oldId: leaves, node: node(joins), join: sharesToJoin(model) },
      { stepDown: true },
    );
  site.install('previous', [joins]);
  await changeMembers(model, { joins, leaves }, async script => {
    try {
      return await replace(script);
    } catch (error) {
      if (!(error instanceof Error && error.message.includes(`Install ${site.versions.newest} on it`)))
        throw error;
      model.messages.push(error.message);
    }
    model.met('older node rejected');
    invariant(
      4,
      (await request(model, joins, 'sys/seal-status')).initialized === false,
      'a rejected node has joined',
    );
    site.install('newest', [joins]);
    await site.start(joins, model.seal);
    return await replace(script);
  });
  if (wasReported(model, new RegExp(`^upgrade ${joins} `))) {
    model.met('older node upgraded');
    site.install('newest', [joins]);
    await restartAndUnseal(model, [joins]);
  }
  // On OpenBao, the sixth invariant finds that such a node cannot lead.
  invariant(
    4,
    site.isOpenBao || wasReported(model, /^upgrade /),
    'an older node joins, and no report warned of it',
  );
  await restartJoined(model, joins);
}

export const joinSteps: readonly Step[] = [
  step('a node returns empty', {
    isProcedure: true,
    choices: { which: anyOne, keepsId: seldom },
    run: (model, { which, keepsId }) => rebuild(model, model.stopped ?? pick(model.members, which), keepsId),
  }),

  step('a node of the previous version joins', {
    isProcedure: true,
    choices: { which: anyOne },
    when: model => runsNewest(model) && model.members.length === 3,
    run: (model, { which }) => joinPreviousVersion(model, pick(model.members, which)),
  }),
];

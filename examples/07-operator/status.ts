import { isVaultError } from '@org/vault-lifecycle';
import {
  auditCluster,
  type ClusterSurvey,
  planRecovery,
  surveyCluster,
} from '@org/vault-lifecycle/lifecycle';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { withFlags } from './doctor.ts';
import { describe, table } from './print.ts';

export const status: Command = {
  usage: 'status          the state of every node; works without a token',
  run,
};

async function run({ connect, timeoutMs, signal }: Context): Promise<Outcome> {
  const vault = await connect();
  const survey = await surveyCluster(vault, { depth: 'status', timeoutMs, signal });
  const blocked = survey.nodes.find(node => node.untrusted || node.seal.unseen?.code === 'PROTOCOL');
  if (blocked?.problem && !survey.leader) throw new Error(blocked.problem);
  const urgent = ['NODE-1', 'NODE-2', 'SEAL-4', 'RFT-7', 'AUD-8'];
  if (survey.autopilot.value?.healthy === false) urgent.push('RFT-3');
  const failed = auditCluster(survey).filter(({ id, result }) => result === 'fail' && urgent.includes(id));
  const rows = survey.nodes.map(node => [node.id, node.address, node.state, node.version, node.lagEntries]);
  const isHealthy = failed.length === 0;
  // A plan for empty or removed nodes can delete data. That needs a person who knows the whole cluster.
  const isSafeToPlan = survey.nodes.every(({ state }) => state !== 'removed' && state !== 'uninitialized');
  const nextSteps = isHealthy || !isSafeToPlan ? [] : recoverySteps(survey);
  const unnamed = (survey.members.value?.length ?? 0) - survey.nodes.length;
  const notes = [
    ...(unnamed > 0 ? [`Members not shown: ${unnamed}. Name every node with --node.`] : []),
    ...failed.flatMap(describe).map(withFlags),
  ];
  return {
    code: failed[0]?.severity === 'critical' ? exit.critical : isHealthy ? exit.fine : exit.warning,
    data: survey,
    nextSteps,
    lines: [...table(['NODE', 'ADDRESS', 'STATE', 'VERSION', 'LAG'], rows), ...notes],
  };
}

/** Without a leader, the nodes may not show which member each of them is. The table is still worth printing. */
function recoverySteps(survey: ClusterSurvey): readonly string[] {
  try {
    return planRecovery(survey).steps;
  } catch (error) {
    if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    return [
      'These nodes do not show who the members are. Name every node with --node, or follow docs/recovery.md.',
    ];
  }
}

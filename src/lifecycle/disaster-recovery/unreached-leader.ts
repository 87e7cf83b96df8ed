import type { ClusterSurvey } from '../survey/types/survey.ts';
import { plan, type RecoveryAction, type RecoveryPlan, type RecoverySituation } from './recovery-plan.ts';

/** These are right whether or not the cluster has a leader. */
const keptActions: readonly RecoveryAction[] = ['unseal', 'find-shares', 'separate-clusters'];

/**
 * A survey reads autopilot's state after the nodes, and only a leader reports it. So if that state names a node that
 * did not respond, the node leads a quorum, and only this client is cut off from it.
 */
export function withUnreachedLeader(
  planned: RecoveryPlan,
  survey: ClusterSurvey,
  { nodes }: RecoverySituation,
): RecoveryPlan {
  const silent = nodes.filter(({ state }) => state === 'unreachable' || state === 'lost');
  const leader = silent.find(({ id }) => id === survey.autopilot.value?.leader);
  if (leader === undefined || keptActions.includes(planned.action)) return planned;
  // The plan for a node that responds with an error names that error.
  const isExplained = survey.nodes.some(
    ({ id = leader.id, state }) => state === 'active' || (state === 'unclear' && id === leader.id),
  );
  if (isExplained) return planned;
  // Autopilot calls a member healthy for a while after it has stopped, so only the leader is known to run.
  const others = silent.filter(node => node !== leader);
  return plan('wait', [leader], `${leader.id} leads, but this client does not reach it`, [
    `fix the connection from this machine to ${leader.id}, and plan again; restart no node that runs`,
    ...others.map(
      ({ id }) => `${id} does not respond either: fix the connection to it, or start it if it is down`,
    ),
  ]);
}

import type { WatchProblem } from './watch-event.ts';

/**
 * A problem is `critical` if requests fail or may reach the wrong data, and a `warning` if the cluster still
 * serves them.
 */
export const severities: Readonly<Record<WatchProblem['type'], 'warning' | 'critical'>> = {
  'no-leader': 'critical',
  'several-leaders': 'critical',
  'two-clusters': 'critical',
  'audit-stalled': 'critical',
  'leader-failing': 'critical',
  'node-down': 'warning',
  'voter-lost': 'warning',
  'quorum-at-risk': 'warning',
  lag: 'warning',
  'version-skew': 'warning',
  'clock-skew': 'warning',
  'snapshot-too-old': 'warning',
  'snapshot-unknown': 'warning',
  'members-unknown': 'warning',
};

export function keyOf(problem: WatchProblem): string {
  if (problem.type === 'node-down') return `node-down ${problem.node} ${problem.state}`;
  if ('sealed' in problem) return 'no-leader sealed';
  if ('node' in problem) return `${problem.type} ${problem.node}`;
  return 'id' in problem ? `${problem.type} ${problem.id}` : problem.type;
}

export function describeProblem(problem: WatchProblem): string {
  switch (problem.type) {
    case 'no-leader':
      return problem.sealed ? 'all nodes are sealed' : 'no reachable node is active';
    case 'several-leaders':
      return `more than one node claims to be active: ${problem.nodes.join(', ')}`;
    case 'two-clusters':
      return `the nodes belong to different clusters: ${problem.clusterIds.join(', ')}`;
    case 'audit-stalled':
      return `${problem.node} reports good health, but audited requests time out`;
    case 'leader-failing':
      return `${problem.node} reports good health, but audited requests fail with a server error`;
    case 'node-down':
      return `${problem.node} ${problem.state === 'unclear' ? 'returns no usable response' : `is ${problem.state}`}`;
    case 'voter-lost':
      return `the leader reports the voter ${problem.id} as unhealthy`;
    case 'quorum-at-risk':
      return 'the cluster stops if one more voter fails';
    case 'lag':
      return problem.entries === 0
        ? `${problem.id} reports no raft index to the leader`
        : `${problem.id} is ${problem.entries} raft entries behind`;
    case 'version-skew':
      return `the nodes run different versions: ${problem.versions.join(', ')}`;
    case 'clock-skew':
      return `the clock of ${problem.node} is ${Math.abs(problem.seconds)} s ${problem.seconds > 0 ? 'ahead' : 'behind'}`;
    case 'snapshot-too-old':
      return `the newest backup is ${Math.round(problem.ageMs / 60_000)} min old`;
    case 'snapshot-unknown':
      return 'there is no backup, or its age cannot be read';
    case 'members-unknown':
      return `voters and lag are not watched, because reading autopilot's state fails with ${problem.code}`;
  }
}

import { durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { AutopilotState } from '../../raft/routes.ts';

/**
 * Explains an autopilot state in plain English: whether the cluster tolerates a failure, and why each
 * unhealthy server is unhealthy. Returns one sentence per line, the most urgent first.
 *
 * @example
 * ```ts
 * const state = await vault.raft.autopilot.state();
 * if (state) console.log(explainAutopilot(state).join('\n'));
 * ```
 */
export function explainAutopilot(state: AutopilotState): readonly string[] {
  if (!Array.isArray(state?.voters))
    throw new InvalidInputError(
      'state',
      'must be the result of "await vault.raft.autopilot.state()", which is undefined while autopilot is off',
    );
  const lines: string[] = [];
  const { failure_tolerance: tolerance, voters } = state;
  const servers = Object.values(state.servers);
  const unhealthy = servers.filter(server => !server.healthy);
  if (tolerance < 1) {
    lines.push(
      `No voter may fail: ${voters.length} ${voters.length === 1 ? 'voter' : 'voters'}, ${voters.length - unhealthy.filter(isVoter).length} of them healthy.`,
    );
  } else {
    lines.push(`${tolerance === 1 ? 'One voter' : `${tolerance} voters`} may fail without an outage.`);
  }
  if (voters.length % 2 === 0) {
    lines.push(
      `${voters.length} voters tolerate no more failures than ${voters.length - 1} would; an odd number is better.`,
    );
  }
  const newest = servers.reduce(
    (max, { last_index }) => (BigInt(last_index) > max ? BigInt(last_index) : max),
    0n,
  );
  for (const server of unhealthy) {
    const seconds = durationMs(server.last_contact, 'last_contact') / 1000;
    const behind = newest - BigInt(server.last_index);
    const why =
      BigInt(server.last_index) === 0n
        ? 'it has not reported to this leader yet, or is dead'
        : seconds > 10
          ? `the leader has had no message from it for ${Math.round(seconds)} s`
          : `it is ${behind} entries behind`;
    lines.push(`${server.id} (${server.status}) is not healthy: ${why}.`);
  }
  for (const server of servers.filter(
    ({ healthy, status, node_type }) => healthy && status === 'non-voter' && node_type === 'voter',
  )) {
    lines.push(
      `${server.id} is waiting for promotion to voter; it has to be healthy for the stabilization time first.`,
    );
  }
  const versions = [...new Set(servers.map(server => server.version))].sort();
  if (versions.length > 1) lines.push(`The servers run different versions: ${versions.join(', ')}.`);
  return lines;
}

function isVoter({ status }: { readonly status: string }): boolean {
  return status === 'voter' || status === 'leader';
}

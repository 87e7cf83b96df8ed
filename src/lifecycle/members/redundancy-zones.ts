import type { AutopilotState } from '../../raft/routes.ts';

/**
 * Explains why a member has no vote, if that is because of its redundancy zone. Autopilot of Vault Enterprise keeps one
 * voter in each zone, so waiting does not help while another member of the zone votes.
 *
 * A bootstrap must therefore list only each zone's voter. A replacement needs `joinNode`, and then the removal of the
 * old member once the new one is healthy.
 */
export function describeZoneStandby(
  state: AutopilotState | undefined,
  id: string | undefined,
): string | undefined {
  const zone = id && state?.servers[id]?.redundancy_zone;
  const voter = zone && state?.voters.find(one => one !== id && state.servers[one]?.redundancy_zone === zone);
  return voter ? `${id} is a standby of the redundancy zone "${zone}", in which ${voter} votes` : undefined;
}

import { surveyCluster } from '@org/vault-lifecycle/lifecycle';
import { type Command, type Context, exit, type Outcome } from './command.ts';
import { table } from './print.ts';

export const peers: Command = {
  usage: 'peers           the raft members',
  run,
};

async function run({ connect, timeoutMs, signal }: Context): Promise<Outcome> {
  const vault = await connect();
  const { members, autopilot } = await surveyCluster(vault, { depth: 'status', timeoutMs, signal });
  const { reason = 'the storage is not raft', code } = members.unseen ?? autopilot.unseen ?? {};
  if (!members.value || !autopilot.value) throw Object.assign(new Error(reason), { code });
  const { servers, healthy, failure_tolerance } = autopilot.value;
  const data = members.value.map(member => ({
    ...member,
    healthy: servers[member.node_id]?.healthy === true,
  }));
  const rows = data.map(one => [
    one.node_id,
    one.address,
    one.leader ? 'leader' : one.voter ? 'voter' : 'non-voter',
    one.healthy ? 'healthy' : 'unhealthy',
  ]);
  return {
    code: healthy ? exit.fine : exit.warning,
    data,
    lines: [
      ...table(['NODE', 'CLUSTER ADDRESS', 'ROLE', 'HEALTH'], rows),
      `Voters that may fail: ${failure_tolerance}`,
    ],
  };
}

import { awaitsPromotion } from '../../../cluster/awaits-promotion.ts';
import { isNoMember } from '../../../cluster/membership.ts';
import { durationMs } from '../../../core/duration.ts';
import type { AutopilotServer, AutopilotState } from '../../../raft/routes.ts';
import type { Check } from '../check.ts';
import { type Inspection, type NodesInspection, nameOf } from '../inspection.ts';
import { hasPeers, hasRaftStorage, wrongAddressSteps } from '../scope.ts';
import { cannotLead, isUnsealed } from '../survey-node.ts';
import type { SurveyedNode } from '../types/survey.ts';

export const raftChecks: readonly Check[] = [
  {
    id: 'RFT-1',
    needs: 'the cluster',
    severity: 'high',
    title: 'The cluster has at least three voters',
    advice:
      'Run three or five nodes with storage "raft". "operator migrate" moves data there, and addNode adds a node. If raft is only the ha_storage, use vault.raft.join.',
    run(view) {
      const { storage = '', members } = view.survey;
      const count = voters(view);
      if (count !== undefined && count < 3)
        view.fail(count === 1 ? 'there is 1 voter' : `there are ${count} voters`);
      else if (storage.startsWith('inmem') || (storage.startsWith('file') && !hasPeers(view.survey)))
        view.fail(`the storage "${storage}" holds only one node`);
      else if (members.value === null)
        view.manual(
          `check that the storage "${storage}" survives the loss of a machine, and any ha_storage too`,
        );
      else if (members.value && !hasRaftStorage(view.survey))
        view.manual(
          `check that the storage "${storage}" survives the loss of a machine; raft only elects the leader`,
        );
    },
  },
  {
    id: 'RFT-2',
    needs: 'the cluster',
    severity: 'medium',
    title: 'The number of voters is odd',
    advice: 'Add a voter with addNode, or remove one with removeNode.',
    run(view) {
      const count = voters(view);
      if (count !== undefined && count % 2 === 0)
        view.fail(`${count} voters tolerate no more failures than ${count - 1}`);
    },
  },
  {
    id: 'RFT-3',
    needs: 'the cluster',
    severity: 'high',
    title: 'Every member is healthy, and the cluster tolerates a failure',
    advice: 'Do not restart a healthy node now. Recover the unhealthy ones, or add voters.',
    impact: 'risk',
    run(view) {
      const state = view.see(view.survey.autopilot);
      if (state === null)
        view.manual(
          `the storage "${view.survey.storage}" has no autopilot; check what happens if a node fails`,
        );
      if (!state) return;
      let tolerance = state.failure_tolerance;
      for (const server of Object.values(state.servers)) {
        const { id, healthy, last_contact } = server;
        // Autopilot takes a few seconds to notice a failure. A node that is down may have no ID, in which
        // case it could be any unmatched member.
        const node = view.surveyedNodes.find(one => one.id === id);
        const down = (node ? [node] : view.surveyedNodes.filter(one => one.id === undefined)).find(
          one => !isUnsealed(one),
        );
        if (!healthy)
          view.fail(`autopilot reports ${id} as unhealthy; the last contact was ${last_contact} ago`, {
            step: unhealthyStep(view, state, server),
            node: id,
          });
        else if (down) view.unknown(`it is ${down.state}, and autopilot may not have noticed yet`, down);
        else if (node && cannotLead(node)) {
          view.fail(`${id} cannot take over from the leader, although autopilot reports it as healthy`, {
            step: false,
          });
          if (state.voters.includes(id)) tolerance--;
        } else if (node?.lagEntries)
          view.caveat(
            `${id} is ${node.lagEntries} ${node.lagEntries === 1 ? 'entry' : 'entries'} behind. Only watchCluster shows whether it catches up`,
          );
      }
      if (tolerance < 1) view.fail('the cluster stops if one more voter fails', { step: false });
      for (const step of wrongAddressSteps(view.survey)) view.manual(step);
    },
  },
  {
    id: 'RFT-4',
    needs: 'the cluster',
    severity: 'high',
    title: 'The members are the expected ones',
    advice:
      'Add a missing node with addNode. Find out who owns an unexpected member, then remove it with removeNode.',
    run(view) {
      const { members } = view.survey;
      const { expectedMembers } = view.options;
      const ids = view.see(members)?.map(({ node_id }) => node_id);
      if (ids === undefined) {
        if (members.value === null && expectedMembers?.length)
          view.fail('the storage is not raft, so there are no members');
      } else if (expectedMembers === undefined) {
        const known = new Set(view.surveyedNodes.map(({ id }) => id));
        for (const id of ids)
          if (!known.has(id)) view.unknown(`the member ${id} matches no node of the client`);
      } else {
        for (const id of ids)
          if (!expectedMembers.includes(id)) view.fail(`${id} is a member, and is not expected`);
        for (const id of expectedMembers)
          if (!ids.includes(id)) view.fail(`${id} is expected, and is not a member`);
      }
    },
  },
  {
    id: 'RFT-5',
    needs: 'the cluster',
    severity: 'medium',
    title: 'Autopilot removes dead members, and not too soon',
    run(view) {
      const config = view.see(view.survey.autopilotConfiguration);
      const count = voters(view);
      if (!config || count === undefined) return;
      const threshold = config.dead_server_last_contact_threshold;
      const command = [
        'operator',
        'raft',
        'autopilot',
        'set-config',
        '-cleanup-dead-servers=true',
        `-min-quorum=${Math.max(3, count, Number(config.min_quorum))}`,
        `-dead-server-last-contact-threshold=${durationMs(threshold) > 86_400_000 ? threshold : '24h'}`,
      ];
      if (!config.cleanup_dead_servers) view.fail('dead members are never removed', { command });
      else if (config.min_quorum < count)
        view.fail(`autopilot may shrink ${count} voters to ${config.min_quorum}`, { command });
      else if (durationMs(threshold) < 300_000)
        view.fail(`a member is removed after only ${threshold}`, { command });
    },
  },
  {
    id: 'RFT-6',
    needs: 'every node',
    severity: 'medium',
    title: 'All nodes run one version and keep up',
    advice: 'Finish the upgrade. For a node that lags, check its disk and its network to the leader.',
    impact: 'risk',
    run(view) {
      reportDifferences(view, 'runs', node => node.version);
      const maxLag = view.see(view.survey.autopilotConfiguration)?.max_trailing_logs;
      // Nodes that use raft only as their `ha_storage` replicate no data, and report no index.
      if (maxLag === undefined || !hasRaftStorage(view.survey)) return;
      for (const node of view.nodes) {
        if (node.lagEntries === undefined) view.unknown('its lag is not known', node);
        else if (node.lagEntries > maxLag)
          view.fail(`${nameOf(node)} is ${node.lagEntries} entries behind the leader`, {
            step: lagStep(view, nameOf(node), node.lagEntries),
            node: nameOf(node),
          });
      }
    },
  },
  {
    id: 'RFT-7',
    needs: 'every node',
    severity: 'critical',
    title: 'The nodes are one cluster with one leader',
    advice:
      'Check again in 30 s: an election looks like this. If it stays, stop the writes and follow planRecovery(survey).',
    impact: 'risk',
    run(view) {
      reportDifferences(view, 'is in the cluster', node => node.clusterId);
      const active = view.nodes.filter(({ state }) => state === 'active');
      if (active.length > 1)
        view.fail(`${active.map(nameOf).join(' and ')} each claim to be the leader`, {
          step: splitBrainStep(view, active),
        });
      if (view.nodes.length === 1) return;
      const leader = view.leader?.follows;
      for (const node of view.nodes)
        if (node.follows === undefined) view.unknown('which leader it follows', node);
        else if (node.state === 'standby' && leader && node.follows !== leader)
          view.fail(`${nameOf(node)} follows ${node.follows}, but the leader is ${leader}`, {
            severity: 'high',
            step: false,
          });
    },
  },
];

/** Autopilot also calls a member unhealthy after an election, but has heard from it then. */
function unhealthyStep(
  view: Inspection,
  { servers, leader }: AutopilotState,
  { id, address, last_contact, last_index }: AutopilotServer,
): string | false {
  if (durationMs(last_contact || 0, 'last_contact') > 10_000)
    return `the leader has not heard from ${id} for ${last_contact}. Unless that was only just unsealed, check that it runs, and that the nodes reach each other's cluster ports, its own at ${address}`;
  // RFT-6 has the step for a node that reports its lag. One that has not reported to this leader yet has index 0.
  if (
    Number(last_index) === 0 ||
    view.surveyedNodes.some(node => node.id === id && node.lagEntries !== undefined)
  )
    return false;
  const entries = Number(servers[leader]?.last_index) - Number(last_index);
  return (
    entries > Number(view.survey.autopilotConfiguration.value?.max_trailing_logs) &&
    lagStep(view, id, entries)
  );
}

function lagStep({ survey: { autopilot } }: Inspection, id: string, entries: number): string | false {
  if (autopilot.value && awaitsPromotion(autopilot.value, id)) return false;
  return `${id} is ${entries} entries behind the leader. Unless it has only just started, or this is a burst of writes, check its disk, its log and its network to the leader`;
}

/** A deposed leader claims to be active for a moment, but is a member. */
function splitBrainStep(view: NodesInspection, active: readonly SurveyedNode[]): string | false {
  const members = (view.survey.members.value ?? []).map(
    ({ node_id }) => view.nodes.find(({ id }) => id === node_id)?.address,
  );
  const isOneCluster = new Set(active.map(({ clusterId }) => clusterId)).size === 1;
  if (!isOneCluster || !active.some(({ address }) => isNoMember(address, members))) return false;
  return `${active.map(nameOf).join(' and ')} each lead their own members. Stop the writes, take a snapshot of each, and stop the nodes whose data you give up`;
}

function voters(view: Inspection): number | undefined {
  return view.see(view.survey.members)?.filter(({ voter }) => voter).length;
}

function reportDifferences(
  view: NodesInspection,
  verb: string,
  part: (node: SurveyedNode) => string | undefined,
): void {
  const { nodes } = view;
  const differ = new Set(nodes.flatMap(node => part(node) ?? [])).size > 1;
  for (const node of nodes) {
    if (part(node) === undefined)
      view.unknown(`the node is ${node.state}, and did not report this value`, node);
    else if (differ) view.fail(`${nameOf(node)} ${verb} ${part(node)}`, { step: false });
  }
}

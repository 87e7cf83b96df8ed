import type { Check } from '../check.ts';
import { nameOf } from '../inspection.ts';
import { cannotLead, isUnsealed } from '../survey-node.ts';

export const nodeChecks: readonly Check[] = [
  {
    id: 'NODE-1',
    needs: 'every node',
    severity: 'high',
    title: 'Every node is reachable and part of the cluster',
    advice:
      'Start the node if it is down, or fix the connection to it. planRecovery(survey) returns the steps.',
    impact: 'risk',
    run(view) {
      for (const node of view.nodes) {
        const name = nameOf(node);
        if (cannotLead(node)) view.fail(`${name} cannot lead: ${node.problem}`, { step: node.problem });
        // A standby also reports this after an election. If it lasts, RFT-3 has the step.
        else if (node.cutOff) view.fail(`${name} cannot reach the leader`, { step: false });
        else if (!isUnsealed(node) && node.state !== 'sealed') {
          const evidence = `${name} is ${node.state}${node.problem ? `: ${node.problem}` : ''}`;
          const step = `${evidence}. Check that address, and whether its node is still a member`;
          view.fail(evidence, { step, node: name });
        }
      }
    },
  },
  {
    id: 'NODE-2',
    needs: 'the cluster',
    severity: 'critical',
    title: 'The cluster has a leader',
    advice:
      'Do not initialize, wipe or restore anything yet. planRecovery(survey) returns the least destructive steps.',
    run(view) {
      const nodes = view.surveyedNodes;
      const { autopilot } = view.survey;
      // Only a leader can report the autopilot state, even through a standby, so a response proves that there
      // is one.
      if (nodes.some(({ state }) => state === 'active') || autopilot.value) return;
      const named = nodes.find(({ follows }) => follows && nodes.every(({ address }) => address !== follows));
      const untrusted = nodes.find(node => node.untrusted);
      const blocked = nodes.find(
        ({ state, seal }) => state === 'unclear' && seal.unseen?.code === 'PROTOCOL',
      );
      if (untrusted) view.unknown('the TLS handshake failed, and it may be the leader', untrusted);
      else if (blocked) view.unknown(`it may be the leader (${blocked.problem})`, blocked);
      else if (named && autopilot.unseen?.code === 'PERMISSION_DENIED')
        view.unknown(`it follows ${named.follows}, which is not among the nodes of the client`, named);
      else
        view.fail(
          `no node is active; ${nodes.filter(isUnsealed).length} of ${nodes.length} are reachable and unsealed`,
        );
    },
  },
  {
    id: 'TIM-1',
    needs: 'every node',
    severity: 'medium',
    title: 'The clocks agree',
    advice: 'Turn on NTP on the node, and on this machine: timedatectl set-ntp true',
    run(view) {
      for (const node of view.nodes) {
        const skew = node.clockSkewSeconds;
        if (skew === undefined) view.unknown('it did not report its time', node);
        else if (Math.abs(skew) > view.limits.clockSkewSeconds)
          view.fail(
            `${nameOf(node)} is ${Math.abs(skew)} s ${skew > 0 ? 'ahead of' : 'behind'} this machine`,
            {
              severity: Math.abs(skew) > 60 ? 'high' : 'medium',
            },
          );
      }
    },
  },
  {
    id: 'HST-1',
    needs: 'every node',
    severity: 'medium',
    title: 'Every disk has enough free space',
    advice: 'Free space or grow the disk. Look at the audit log and at old snapshots first.',
    run(view) {
      for (const [name, { disks }, node] of view.ofNodeSettings(({ host }) => host)) {
        if (disks.length === 0) view.unknown('sys/host-info lists no disk', node);
        for (const { path, freeBytes, usedBytes } of disks) {
          const percent = (100 * freeBytes) / (freeBytes + usedBytes);
          if (percent < view.limits.diskFreePercent)
            view.fail(
              `${name}: ${path} has ${Math.floor(percent)}% free (${Math.floor(freeBytes / 1e6)} MB)`,
              {
                severity: percent < 5 ? 'high' : 'medium',
              },
            );
        }
      }
    },
  },
  {
    id: 'HST-2',
    needs: 'every node',
    severity: 'medium',
    title: 'No host has swap',
    advice: 'Encrypt the swap, or set MemorySwapMax=0 in the systemd unit, or run: swapoff -a',
    run(view) {
      for (const [name, { swapBytes }] of view.ofNodeSettings(({ host }) => host))
        if (swapBytes > 0) view.fail(`${name} has ${Math.ceil(swapBytes / 1e6)} MB of swap`);
    },
  },
];

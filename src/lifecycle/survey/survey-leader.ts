import type { VaultClient } from '../../client.ts';
import type { AutopilotConfiguration, AutopilotState, RaftConfiguration } from '../../raft/routes.ts';
import type { AuditDevice, AuditDevices, HaNode } from '../../sys/routes.ts';
import { allFields, type Look } from './look.ts';
import type { Seen, Unseen } from './seen.ts';
import type { LeaderSurvey, SurveyedAuditDevice } from './survey.ts';
import { isOn } from './surveyed-config.ts';

/** Reads members, autopilot and audit devices from the leader, or through a standby. */
export function surveyLeader(
  vault: VaultClient,
  storage: string | undefined,
  look: Look,
): Promise<LeaderSurvey> {
  const isRaft = storage === undefined || storage === 'raft';
  const ofRaft = async <Data, Value>(
    path: string,
    field: string,
    keep: (data: Data) => Value,
  ): Promise<Seen<Value | null>> =>
    isRaft ? await look.read(vault, path, keep, { needs: [`data.${field}`] }) : { value: null };
  return allFields<LeaderSurvey>({
    members: ofRaft(
      'sys/storage/raft/configuration',
      'config.servers',
      (data: { config: RaftConfiguration }) => data.config.servers,
    ),
    autopilot: ofRaft('sys/storage/raft/autopilot/state', 'servers', (data: AutopilotState) => data),
    autopilotConfiguration: ofRaft(
      'sys/storage/raft/autopilot/configuration',
      'max_trailing_logs',
      (data: AutopilotConfiguration) => data,
    ),
    haNodes: look.read(vault, 'sys/ha-status', (data: { nodes: readonly HaNode[] }) => data.nodes, {
      needs: ['data.nodes'],
    }),
    auditDevices: look.read(vault, 'sys/audit', (data: AuditDevices) => Object.values(data).map(auditDevice)),
  });
}

export function withoutLeader(gap: { readonly unseen: Unseen }): LeaderSurvey {
  return { members: gap, autopilot: gap, autopilotConfiguration: gap, haNodes: gap, auditDevices: gap };
}

function auditDevice({ path, type, options }: AuditDevice): SurveyedAuditDevice {
  const {
    file_path,
    path: olderName,
    address,
    uri = '',
    log_raw,
    hmac_accessor = 'true',
    prefix,
  } = options ?? {};
  const host = URL.canParse(uri) ? new URL(uri).hostname : address?.replace(/:\d+$/, '');
  return {
    path,
    type,
    target: file_path ?? olderName ?? host ?? type,
    logRaw: isOn(log_raw),
    hmacAccessor: isOn(hmac_accessor),
    hasPrefix: Boolean(prefix),
  };
}

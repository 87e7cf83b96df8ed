import type { VaultClient } from '../../client.ts';
import { notAsked, type SeenList } from './seen.ts';
import { allFields, type SurveyReader } from './survey-reader.ts';
import { surveyedConfig } from './surveyed-config.ts';
import type { NodeSettings, SurveyedHost } from './types/node.ts';
import type { SurveyedNode } from './types/survey.ts';

interface HostInfo {
  readonly memory: { readonly swaptotal?: number; readonly swapTotal?: number };
  readonly disk: readonly ({ path: string; fstype: string; used: number; free: number } | null)[] | null;
}

export function nodeSettings(
  vault: VaultClient,
  node: SurveyedNode,
  reader: SurveyReader,
): Promise<NodeSettings> {
  const hasRecoveryKeys = node.seal.value?.recovery_seal === true;
  const classic = [
    hasRecoveryKeys ? 'sys/rekey-recovery-key/init' : 'sys/rekey/init',
    'sys/generate-root/attempt',
  ];
  const modern = [
    `sys/rotate/${hasRecoveryKeys ? 'recovery' : 'root'}/init`,
    'sys/generate-root-token/attempt',
  ];
  const isStarted = async (path: string): Promise<SeenList<boolean>[number]> => {
    const absent = { statuses: [404, 405], value: false };
    return {
      path,
      ...(await reader.read(vault, path, (data: { started?: boolean }) => data.started === true, { absent })),
    };
  };
  const isPublic = async (path: string): Promise<SeenList<boolean>[number]> => {
    const anonymous = vault.withToken(undefined);
    // An OpenBao standby responds with 400, because it cannot forward the request.
    const accept = (status: number): boolean => [400, 401, 403, 404, 405].includes(status);
    const seen = await reader.attempt(anonymous, path, async call => {
      const reply = await anonymous.send({ ...call, route: `GET /${path}`, accept, expect: 'stream' });
      await reply.stream?.cancel();
      return reply.status === 200 && reply.node === node.address;
    });
    return { path, ...seen };
  };
  const publicPaths = async (): Promise<SeenList<boolean>> => {
    const found = [];
    for (const path of [...classic, 'sys/metrics', 'sys/in-flight-req', 'sys/pprof/symbol'])
      found.push(await isPublic(path));
    return found;
  };
  const local = { local: true };
  // A Vault standby forwards these requests, so the response would describe the leader.
  const forwards = node.product === 'vault' && node.state === 'standby';
  return allFields<NodeSettings>({
    config: reader.read(vault, 'sys/config/state/sanitized', surveyedConfig, local),
    // Only in-memory (dev) servers are probed, because a request to sys/raw in an audit log triggers alerts.
    devRawStorage: node.seal.value?.storage_type?.startsWith('inmem')
      ? reader.read(vault, 'sys/raw/any', (): boolean => true, {
          query: { help: 1 },
          absent: { statuses: [404], value: false },
        })
      : { value: false },
    host: reader.read(vault, 'sys/host-info', surveyedHost, local),
    logLevels: forwards
      ? notAsked('sys/loggers: this server serves this path only while it is the leader')
      : reader.read(
          vault,
          'sys/loggers',
          (levels: object) => [...new Set(Object.values(levels).map(String))],
          local,
        ),
    ceremonies: forwards
      ? []
      : Promise.all([...classic, ...(node.product === 'openbao' ? modern : [])].map(isStarted)),
    withoutToken: publicPaths(),
  });
}

function surveyedHost({ memory, disk }: HostInfo): SurveyedHost {
  return {
    swapBytes: Number(memory.swaptotal ?? memory.swapTotal ?? 0),
    disks: (disk ?? []).flatMap(one =>
      one === null || /squashfs|iso|erofs|udf/.test(one.fstype)
        ? []
        : { path: one.path, usedBytes: Number(one.used), freeBytes: Number(one.free) },
    ),
  };
}

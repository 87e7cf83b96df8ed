import { VaultError } from '../core/errors.ts';
import type { Leader } from '../sys/routes.ts';

/** The leader according to one node, or the code of the error that its request failed with. */
export interface LeaderView {
  readonly address: string;
  readonly leader: Leader | undefined;
  readonly problem: string | undefined;
  readonly error?: VaultError | undefined;
}

export function noLeaderError(where: string, views: readonly LeaderView[]): VaultError {
  // The leader may be a node that the client does not know, such as one that joined later.
  const unknown = views.some(({ leader }) => {
    const named = (leader?.leader_address ?? '').replace(/\/+$/, '');
    return named !== '' && views.every(({ address }) => address !== named);
  });
  const sealed = views.some(({ problem }) => problem === 'SEALED');
  const unreachable = views.some(({ problem }) => problem !== undefined && problem !== 'SEALED');
  const missing = [
    ...(unreachable ? ['start those that do not respond'] : []),
    ...(sealed ? ['unseal the sealed ones'] : []),
  ];
  const advice = [
    ...(views.length === 1 || unknown ? ['give the client all nodes of the cluster'] : []),
    ...(missing.length > 0 && !unknown
      ? [`more than half of the members must be up and unsealed: ${missing.join(' and ')}`]
      : []),
    ...(unreachable && views.length > 1 && !unknown
      ? ['if they are lost for good, "planRecovery" says how to recover']
      : []),
  ];
  const message = [`${where}: no node is active: ${views.map(describe).join('; ')}`, ...advice].join('; ');
  return new VaultError('NO_ACTIVE_NODE', message, { retryable: true });
}

function describe({ address, leader, problem }: LeaderView): string {
  if (problem === 'SEALED') return `${address} is sealed`;
  if (problem !== undefined) return `${address} did not respond (${problem})`;
  const named = leader?.leader_address ?? '';
  return `${address} is a standby and names ${named === '' ? 'nobody' : named}`;
}

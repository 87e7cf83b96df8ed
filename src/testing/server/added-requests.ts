import { type Random, seededRandom } from '../controls/seeded-random.ts';
import type { WireRequest } from '../wire/message.ts';
import type { ServerCore } from './server-core.ts';

/** Programs request these paths too, so only a header identifies the client's own checks. */
const checkedPaths: ReadonlySet<string> = new Set([
  'sys/capabilities-self',
  'sys/ha-status',
  'sys/internal/ui/mounts',
  'sys/step-down',
  'sys/storage/raft/autopilot/state',
  'sys/storage/raft/bootstrap/challenge',
  'sys/storage/raft/configuration',
  'sys/tools/hash',
  'sys/wrapping/wrap',
]);

const streams = new WeakMap<ServerCore, Random>();

/**
 * Returns a separate random stream for a check that the client adds by itself, so that it does not shift the seeded IDs.
 * Those are the checks of a node_id, of key shares, of an overdue leader, of a takeover, of replication and of a
 * gateway's routes.
 */
export function addedRequestRandom(
  core: ServerCore,
  path: string,
  headers: WireRequest['headers'],
): Random | undefined {
  const marker = headers['x-requested-with'];
  const isCheck =
    marker === 'vault-lifecycle/route-check' ||
    (checkedPaths.has(path) && marker?.startsWith('vault-lifecycle/'));
  if (!isCheck && path !== 'sys/storage/raft/bootstrap/answer') return undefined;
  const random = streams.get(core) ?? seededRandom(path);
  streams.set(core, random);
  return random;
}

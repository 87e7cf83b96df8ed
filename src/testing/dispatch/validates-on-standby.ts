import { hasStandbyReads } from '../cluster/standby-reads.ts';
import type { FakeNode } from '../cluster/world.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import { clientToken } from '../server/read-request.ts';
import type { WireRequest } from '../wire/message.ts';

/**
 * Whether a standby validates a write before it forwards it. OpenBao's standbys run it on their own copy until
 * something has to be stored. Up to that point they reject a role, mount or version that their copy does not have
 * yet, and treat missing objects as deleted.
 */
export function validatesOnStandby(node: FakeNode, wire: WireRequest, path: string): boolean {
  const { state, world } = node;
  if (!hasStandbyReads(world) || !state.fed) return false;
  if (world.timing.standbyLagMs === 0 && state.appliedAt === undefined) return false;
  if (['GET', 'HEAD', 'LIST', 'SCAN'].includes(wire.method)) return false;
  if (wire.headers['x-vault-wrap-ttl'] !== undefined) return false;
  const { copy } = node;
  const target = namespaceTarget(copy, wire, path);
  if (target === undefined || !storagePaths.test(target.path)) return false;
  const token = copy.tokens.find(clientToken(wire.headers));
  if (token) return token.num_uses === 0;
  return copy.of(target.namespace).endpointAt(target.path, 'update')?.unauthenticated === true;
}

/** The rest of `sys/` is about the servers, not about their data. */
const storagePaths =
  /^(?!sys\/)|^sys\/(mounts|auth|policy|policies|remount|capabilities|capabilities-self)(\/|$)/;

import type { FakeNode } from '../cluster/world.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import type { WireRequest } from '../wire/message.ts';

/**
 * The KV v2 mount that a request is for, with the namespaces that its path names, such as `team/secret/`. A sealed
 * node knows it too, so that a fault applies in every state of the node.
 */
export function kvMountOf(node: FakeNode, wire: WireRequest, decodedPath: string): string | undefined {
  if (node.group === undefined || !decodedPath.startsWith('/v1/')) return undefined;
  const path = decodedPath.slice('/v1/'.length);
  const target = namespaceTarget(node.core, wire, path);
  const mount = target && node.core.of(target.namespace).mounts.matching(target.path);
  if (target === undefined || mount?.type !== 'kv' || mount.options?.['version'] !== '2') return undefined;
  return path.slice(0, path.length - target.path.length) + mount.path;
}

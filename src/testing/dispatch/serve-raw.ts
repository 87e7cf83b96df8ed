import type { FakeNode } from '../cluster/world.ts';
import { namespaceTarget } from '../server/namespace-target.ts';
import { StorageFailure } from '../server/storage-failure.ts';
import { rawHandler } from '../sys/raw-handlers.ts';
import { openMetrics } from '../sys/status/metrics.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorReply } from '../wire/reply.ts';
import { ErrorResponse } from '../wire/server-error.ts';
import { onFaultyStorage } from './faulty-storage.ts';

/**
 * Serves the endpoints that also work on a sealed server, such as `sys/init`, `sys/unseal` and `sys/health`.
 * Returns `undefined` for every other path.
 */
export function serveRaw(node: FakeNode, wire: WireRequest, path: string): WireResponse | undefined {
  const { facts } = node;
  const { diagnostics } = node.world;
  const rawPath = withoutNamespace(node, wire, path);
  const opensMetrics = path === 'sys/metrics' && diagnostics.openMetrics && !node.state.sealed;
  const handler = opensMetrics ? openMetrics : rawHandler(rawPath, facts);
  if (handler === undefined) return undefined;
  try {
    const response = onFaultyStorage(node, () => handler(node, wire));
    return rawPath === path ? response : withoutNewline(response);
  } catch (error) {
    if (error instanceof ErrorResponse) return errorReply(error);
    if (error instanceof StorageFailure) throw error.unsupported(`${wire.method} /${path}`);
    throw error;
  }
}

/** Two of these endpoints are also served below the path of a namespace. */
function withoutNamespace(node: FakeNode, wire: WireRequest, path: string): string {
  const isInNamespace = node.isOpen && /\/sys\/(seal-status|leader)$/.test(path);
  return (isInNamespace && namespaceTarget(node.core, wire, path)?.path) || path;
}

/** In a namespace, these responses do not end with a newline. */
function withoutNewline(response: WireResponse): WireResponse {
  const { body } = response;
  return body.at(-1) === 10 ? { ...response, body: body.subarray(0, -1) } : response;
}

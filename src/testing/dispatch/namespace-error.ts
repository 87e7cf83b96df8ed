import type { FakeNode } from '../cluster/world.ts';
import { namespaceHeader, namespaceTarget } from '../server/namespace-target.ts';
import { rootNamespace } from '../server/root-namespace.ts';
import type { WireRequest, WireResponse } from '../wire/message.ts';
import { errorsReply } from '../wire/reply.ts';

/** Paths with the same response in every namespace. */
const everywhere = /^sys\/(seal-status|leader)$/;

/** Paths that are rejected if the header names a namespace. */
const notInNamespaces =
  /^sys\/(init|health|seal|unseal|step-down|metrics|in-flight-req|rekey\/.*|rekey-recovery-key\/.*|generate-root\/.*|storage\/raft\/.*|raw(\/.*)?|pprof(\/.*)?)$/;

/** Paths that are rejected below a namespace's path, or that belong to the root namespace. */
const rootOnly = /^sys\/(audit|audit-hash|host-info|quotas|config|loggers)(\/.*)?$/;

/** Checks the namespace of a request to OpenBao. Returns the error response, or `undefined` if the request may proceed. */
export function namespaceErrorReply(
  node: FakeNode,
  wire: WireRequest,
  path: string,
): WireResponse | undefined {
  const named = namespaceHeader(wire);
  if (named !== '' && notInNamespaces.test(path)) {
    return errorsReply(400, 'operation unavailable in namespaces');
  }
  // The other checks need the list of namespaces, which a sealed server cannot read.
  if (!node.isOpen || (named === '' ? !node.core.namespaces.any : everywhere.test(path))) return undefined;
  const target = namespaceTarget(node.core, wire, path);
  if (target === undefined) return errorsReply(404, 'namespace not found');
  const { namespace, path: rest } = target;
  if (namespace.id === rootNamespace.id) return undefined;
  const { namespaces } = node.core;
  const isSealed = namespaces.isSealed(namespace);
  if (!isSealed && (rootOnly.test(rest) || notInNamespaces.test(rest))) {
    return errorsReply(400, 'operation only available in root namespace');
  }
  const locked = namespaces.lockedAbove(namespace);
  if (locked === undefined || rest === 'sys/namespaces/api-lock/unlock') {
    return isSealed ? errorsReply(503, 'namespace is sealed') : undefined;
  }
  return errorsReply(
    503,
    `API access to this namespace has been locked by an administrator - ${JSON.stringify(locked.path)} must be unlocked to gain access.`,
  );
}

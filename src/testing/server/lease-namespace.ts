import type { Namespace } from '../records/namespace.ts';
import type { NamespaceStore } from './namespace-store.ts';
import type { LogicalInput } from './read-request.ts';

/** A request about one lease is served in the namespace whose ID ends the lease ID, if that namespace is open. */
export function leaseNamespace(
  namespaces: NamespaceStore,
  { path, data }: LogicalInput,
): Namespace | undefined {
  const route = /^sys\/leases\/(?:lookup|(?:renew|revoke)(?:\/(.+))?)$/.exec(path);
  const leaseId = route && (route[1] ?? data['lease_id']);
  const suffix = typeof leaseId === 'string' ? /\.([^./]{6})$/.exec(leaseId)?.[1] : undefined;
  const found = suffix === undefined ? undefined : namespaces.byId(suffix);
  return found && namespaces.closure(found) === 'open' ? { id: found.id, path: found.path } : undefined;
}

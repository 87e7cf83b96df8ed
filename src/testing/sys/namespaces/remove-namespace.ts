import { forgetNamespace } from '../../cluster/namespace-seals.ts';
import type { FakeNode } from '../../cluster/world.ts';
import type { NamespaceEntry } from '../../server/namespace-store.ts';
import type { ServerCore } from '../../server/server-core.ts';

/** Deletes a namespace with its tokens and all its data. */
export function removeNamespace(node: FakeNode, core: ServerCore, entry: NamespaceEntry): void {
  core.tokens.revokeAllOf(entry);
  core.namespaces.remove(entry);
  forgetNamespace(node, entry);
}

import type { CloseCause, ConnectionWatch } from '../../http/connection-watch.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';

/** The connections that clients watch through the fake's transport. A process exit closes them, a seal does not. */
export class WatchedConnections {
  readonly #open = new Map<ConnectionWatch, FakeNode>();

  constructor(harness: Harness) {
    harness.events.listen(event => {
      if (event.kind !== 'killed') return;
      for (const [watch, node] of this.#open) if (node.id === event.node) this.close(watch, 'exit');
    });
  }

  responded(watch: ConnectionWatch, node: FakeNode): void {
    const isOpen = this.#open.has(watch);
    this.#open.set(watch, node);
    watch.responded(isOpen ? 'same' : 'new');
  }

  close(watch: ConnectionWatch, cause: CloseCause): void {
    if (this.#open.delete(watch)) watch.closed(cause);
  }
}

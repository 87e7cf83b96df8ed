import { fakeFetch } from '../adapters/fetch.ts';
import { settle } from '../cluster/settle.ts';
import type { FakeNode } from '../cluster/world.ts';
import type { Harness } from '../dispatch/harness.ts';

/**
 * A load balancing strategy. `health` sends every request to the active node, `sticky` to the first running
 * node, and `round-robin` to each running node in turn.
 */
export type LoadBalancing = 'round-robin' | 'health' | 'sticky';

/** A `fetch` through a load balancer in front of all nodes. */
export function loadBalancer(harness: Harness, strategy: LoadBalancing): typeof globalThis.fetch {
  let turn = 0;
  const pick = (running: readonly FakeNode[]): FakeNode | undefined => {
    if (strategy === 'health') return running.find(node => node.isActive);
    return strategy === 'sticky' ? running[0] : running[turn++ % Math.max(running.length, 1)];
  };
  const choose = (): FakeNode => {
    settle(harness);
    const running = harness.nodes.filter(node => node.running);
    return pick(running) ?? running[0] ?? (harness.nodes[0] as FakeNode);
  };
  return fakeFetch(harness, choose, { anyHost: true });
}

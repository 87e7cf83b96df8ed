import type { Store } from '../storage/store.ts';
import type { Json } from '../wire/json.ts';
import { hasStandbyReads } from './standby-reads.ts';
import type { FakeNode } from './world.ts';

const mounts = /^(ns\/[^/]+\/)?core\/mounts\//;
/** A server loads a policy on first use, so it does find one that it has never seen. */
const policies = /^(ns\/[^/]+\/)?sys\/policy\//;

/**
 * Runs a restore of the storage. Standbys of OpenBao keep their mounts and policies from before it, until they are sealed,
 * become active, or the entry is written again. The `absent` members return with the mounts from before it.
 */
export function keepingStandbyMemory(
  store: Store,
  members: readonly FakeNode[],
  absent: readonly FakeNode[],
  restore: () => void,
): void {
  const standbys = [...members, ...absent].filter(node => !node.isActive && hasStandbyReads(node.world));
  const cached =
    standbys.length > 0 ? [...store.entries()].filter(([key]) => mounts.test(key) || policies.test(key)) : [];
  const earlier = standbys.map(({ state }) => [...(state.staleMemory ?? [])]);
  restore();
  for (const [at, node] of standbys.entries()) {
    const { state } = node;
    const restoredMounts = store.keys('').filter(key => mounts.test(key));
    const before = [...restoredMounts.map(key => [key, undefined] as const), ...cached];
    if (absent.includes(node))
      state.oldMounts = new Map([...before.filter(([key]) => mounts.test(key)), ...(state.oldMounts ?? [])]);
    else if (!state.sealed)
      state.staleMemory = new Map<string, Json | undefined>([...before, ...(earlier[at] ?? [])]);
  }
}

import type { SealConfig } from '../storage/barrier.ts';
import { type Initialized, initialize } from './initialize.ts';
import { finishJoin, join } from './join.ts';
import { unsealWith } from './unseal.ts';
import type { FakeNode } from './world.ts';

/** Initializes the first node, then joins, unseals and promotes the others, without any delay. */
export function bringUp(first: FakeNode, others: readonly FakeNode[], config: SealConfig): Initialized {
  const initialized = initialize(first, config);
  unsealWith(first, initialized.unsealKey, initialized.rootKey);
  first.becomeActiveNow();
  const now = first.world.clock.now();
  for (const node of others) {
    join(node, { leader: first.url, retry: false, nonVoter: false });
    if (node.state.pendingJoin) finishJoin(node, initialized.unsealKey);
    const peer = first.group?.peer(node.id);
    if (peer) Object.assign(peer, { voter: true, stableSinceMs: now, reportsMs: now });
    unsealWith(node, initialized.unsealKey, initialized.rootKey);
    node.state.heardFromActiveMs = now;
  }
  first.group?.changes.spread();
  return initialized;
}

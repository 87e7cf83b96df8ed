import type { World } from './world.ts';

/** Whether standbys serve reads themselves, as OpenBao's have since 2.5. */
export function hasStandbyReads({ facts, disableStandbyReads, storageType }: World): boolean {
  return facts.openbao && !disableStandbyReads && storageType === 'raft';
}

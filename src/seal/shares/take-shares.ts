import { notify } from '../../core/notify.ts';
import type { CeremonyListener } from '../ceremony-event.ts';
import { ShareIntake } from './share-intake.ts';
import type { ShareSource } from './share-source.ts';

/** Creates a {@link ShareIntake} that reports unusable input to the ceremony's listener. */
export function openIntake(
  source: ShareSource,
  threshold: number,
  call: {
    readonly where: string;
    readonly signal?: AbortSignal | undefined;
    readonly onEvent?: CeremonyListener | undefined;
  },
): ShareIntake {
  const { where, signal, onEvent } = call;
  const intake: ShareIntake = new ShareIntake(source, {
    threshold,
    where,
    signal,
    onUnusable: problem =>
      notify(onEvent, { type: 'unusable', problem, taken: intake.taken.length, needed: threshold }),
  });
  return intake;
}

/** Reads shares until there are `needed` or the source ends, and emits an event for each. */
export async function takeShares(
  intake: ShareIntake,
  needed: number,
  onEvent: CeremonyListener | undefined,
): Promise<void> {
  while (intake.taken.length < needed) {
    const share = await intake.next();
    if (share === undefined) return;
    notify(onEvent, { type: 'share', holder: share.name, taken: intake.taken.length, needed });
  }
}

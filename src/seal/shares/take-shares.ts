import { notify } from '../../core/notify.ts';
import type { CeremonyReporter } from '../ceremony-event.ts';
import type { SharesWanted } from './prompter.ts';
import { ShareIntake } from './share-intake.ts';
import type { ShareSource } from './share-source.ts';

/** Creates a {@link ShareIntake} that reports unusable input to the ceremony's listener. */
export function openIntake(
  source: ShareSource,
  threshold: number,
  call: {
    readonly where: string;
    readonly signal?: AbortSignal | undefined;
    readonly onEvent?: CeremonyReporter | undefined;
  },
  set: SharesWanted['set'] = 'current',
): ShareIntake {
  const { where, signal, onEvent } = call;
  const intake: ShareIntake = new ShareIntake(source, {
    threshold,
    set,
    where,
    signal,
    onUnusable: problem =>
      notify(onEvent, { type: 'unusable', problem, taken: intake.taken.length, needed: threshold }),
  });
  return intake;
}

/**
 * Reads shares until there are `needed` or the source ends, and emits an event for each.
 *
 * @param required - Once there are this many, a prompt lets absent holders be skipped.
 */
export async function takeShares(
  intake: ShareIntake,
  needed: number,
  onEvent: CeremonyReporter | undefined,
  required: number = needed,
): Promise<void> {
  while (intake.taken.length < needed) {
    const share = await intake.next({ required });
    if (share === undefined) return;
    notify(onEvent, { type: 'share', holder: share.name, taken: intake.taken.length, needed });
  }
}

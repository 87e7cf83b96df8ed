import type { VaultClient } from '../../../../src/client.ts';
import type { CallOptions } from '../../../../src/routes.ts';
import { callHeader } from '../requests.ts';
import type { Call } from './call-until-recovered.ts';
import { type CallerContext, describeError } from './caller.ts';

export type Operation = 'read' | 'write';

/** Makes a call that needs exactly one request, which carries this ID. */
export async function taggedCall(
  { timeline, path }: CallerContext,
  vault: VaultClient,
  operation: Operation,
  id: string,
  signal?: AbortSignal,
): Promise<Call> {
  // The header is an internal option, which the public type omits.
  const options = { signal, headers: { [callHeader]: id } } as CallOptions;
  const startMs = timeline.nowMs();
  try {
    if (operation === 'read') await vault.read('secret/data/app', {}, options);
    else await vault.write(`secret/data/${path}-${id}`, { data: {} }, options);
    return { startMs, endMs: timeline.nowMs() };
  } catch (error) {
    return { startMs, endMs: timeline.nowMs(), failure: describeError(error) };
  }
}

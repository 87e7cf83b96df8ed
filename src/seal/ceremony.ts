import type { VaultClient } from '../client.ts';
import { activeNode, type CeremonyCall } from '../cluster/active-node.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import type { CeremonyListener } from './ceremony-event.ts';
import { checkSealOptions } from './check-options.ts';

interface CeremonyOptions extends Omit<CeremonyCall, 'where'> {
  readonly onEvent?: CeremonyListener | undefined;
}

/** Checks the options of a ceremony, and returns them with a listener that adds the time to each event. */
export function ceremonyCall<Options extends CeremonyOptions>(
  vault: VaultClient,
  where: string,
  options: Options,
): Options & CeremonyCall {
  checkSealOptions(options);
  const onEvent: CeremonyListener = event =>
    options.onEvent?.({ ...event, at: new Date(vault.clock.nowMs()) });
  return { ...options, where, onEvent };
}

/** Returns whether a request was refused for its token, and so had no effect. */
export function isDenied(error: unknown): boolean {
  return isVaultError(error, 'PERMISSION_DENIED') || isVaultError(error, 'SESSION_EXPIRED');
}

/**
 * People take time, and tokens expire meanwhile. Returns an error that says so if that is the case, and `error` otherwise.
 *
 * @param findRoutes - What the server allowed when the ceremony began.
 * @param state - Which shares are valid, and what to do.
 */
export async function explainEndedToken(
  error: unknown,
  vault: VaultClient,
  {
    where,
    findRoutes,
    state,
  }: {
    readonly where: string;
    readonly findRoutes: (leader: VaultClient) => Promise<unknown>;
    readonly state: string;
  },
): Promise<unknown> {
  const isRefusal = (one: unknown): boolean => isDenied(one) || isVaultError(one, 'UNSUPPORTED_BY_SERVER');
  if (!isRefusal(error)) return error;
  const hasEnded = await activeNode(vault, { where })
    .then(findRoutes)
    .then(() => false, isRefusal);
  if (!hasEnded) return error;
  const message = `${where}: the token expired, was revoked or lost its rights during the ceremony. ${state}`;
  const code = isVaultError(error, 'SESSION_EXPIRED') ? error.code : 'PERMISSION_DENIED';
  return new VaultError(code, message, { cause: error });
}

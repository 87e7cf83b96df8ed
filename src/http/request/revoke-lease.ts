import { isVaultError } from '../../core/errors.ts';
import { isBlocked } from '../ignore-failure.ts';
import type { Call } from './call.ts';

/**
 * Revokes a lease by its ID in the body, and if that is denied, by its ID in the path. A policy for the leases of a single
 * role can only allow the latter, which the CLIs use.
 */
export async function revokeLease(
  vault: { send(call: Call): Promise<unknown> },
  lease_id: string,
  options: Omit<Call, 'route'>,
): Promise<void> {
  const call = { ...options, repeat: 'safe' } as const;
  try {
    await vault.send({ ...call, route: 'POST /sys/leases/revoke', body: { lease_id } });
  } catch (denial) {
    if (!isVaultError(denial, 'PERMISSION_DENIED')) throw denial;
    await vault
      .send({ ...call, route: 'POST /sys/leases/revoke/{+lease_id}', params: { lease_id } })
      .catch((error: unknown) =>
        Promise.reject(isBlocked(error) || isVaultError(error, 'INVALID_INPUT') ? denial : error),
      );
  }
}

import type { Clock } from '../core/clock.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { sleep, waitAtMost } from '../core/wait.ts';
import { isBlocked, undefinedIf } from '../http/ignore-failure.ts';
import type { Call, Reply } from '../http/request/call.ts';
import { revokeLease } from '../http/request/revoke-lease.ts';
import { uncached } from '../http/request/uncached.ts';

export interface LeaseEnder {
  readonly clock: Clock;
  send(call: Call): Promise<Reply>;
}

interface EndOptions extends Pick<Call, 'signal'> {
  /** Replaces the client's own token. */
  readonly token?: string | undefined;
  /** Revokes it in another way, if that is denied. */
  readonly otherwise?: (() => Promise<void>) | undefined;
  /** Allows shortening the lease, and is called when only the wait for its expiry is left. */
  readonly onShortened?: (() => void) | undefined;
}

/** The delays before each lookup of a lease that has one second left. Its engine then needs time to revoke it. */
const lookupDelaysMs = [1100, 200, 200, 500, 1000, 1000, 1000];

/**
 * Ends a lease, and resolves only when it is gone. The `default` policy cannot revoke a lease, but it can renew one for a
 * second, and look it up.
 */
export async function endLease(vault: LeaseEnder, lease_id: string, options: EndOptions): Promise<void> {
  const { token, otherwise, onShortened, ...rest } = options;
  const authority = token === undefined ? undefined : { current: () => token };
  const call = { ...rest, authority, repeat: 'safe', timeoutMs: 10_000 } as const;
  try {
    return await revokeLease(vault, lease_id, call);
  } catch (denial) {
    if (!isVaultError(denial, 'PERMISSION_DENIED')) throw denial;
    if (
      await otherwise?.().then(
        () => true,
        () => false,
      )
    )
      return;
    if (onShortened === undefined) throw denial;
    const renewal = { ...call, route: 'POST /sys/leases/renew', body: { lease_id, increment: 1 } };
    const reply = await vault.send(uncached(renewal)).catch(undefinedIf(isRefusal));
    const isShortened = Number(propertiesOf(reply?.body).lease_duration) <= 1;
    const isGone = (): Promise<boolean> =>
      vault.send(uncached({ ...call, route: 'POST /sys/leases/lookup', body: { lease_id } })).then(
        () => false,
        (error: unknown) => isInvalidLeaseError(error) || Promise.reject(isRefusal(error) ? denial : error),
      );
    // A lease that cannot be renewed may have ended before.
    if (!isShortened) return (await isGone()) ? undefined : Promise.reject(denial);
    onShortened();
    for (const delayMs of lookupDelaysMs) {
      // The clock of a test may stand still.
      if (!(await waitAtMost(delayMs + 1000, sleep(vault.clock, delayMs, rest), rest))) break;
      if (await isGone()) return;
    }
    throw new VaultError(
      'TIMEOUT',
      'the token may not revoke the lease, so it was shortened to a second, but the server has not revoked it yet; see whether its engine can reach the database or service',
      { cause: denial },
    );
  }
}

function isRefusal(error: unknown): boolean {
  return isBlocked(error) || isVaultError(error, 'INVALID_REQUEST');
}

/** Whether the server responded to a renewal or a lookup that the lease has expired or does not exist. */
export function isInvalidLeaseError(error: unknown): boolean {
  return (
    isVaultError(error, 'INVALID_REQUEST') &&
    /lease not found|lease (is )?expired|invalid lease/.test(error.message)
  );
}

/**
 * Whether a lease is in another namespace than the token with this accessor. OpenBao before 2.7.3 does not revoke
 * such a lease with the token. Outside the root namespace, lease IDs and accessors end with the six characters of
 * their namespace's ID. A token does not, if the server issues server-side consistent tokens.
 */
export function isInChildNamespace(leaseId: string, accessor: string): boolean {
  const suffix = /\/\w{24}(\.\w{6})$/.exec(leaseId)?.[1];
  return suffix !== undefined && !accessor.endsWith(suffix);
}

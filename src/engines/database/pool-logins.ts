import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { runAtMost } from '../../core/wait.ts';
import { classifyRenewal } from '../../renewal/classify-failure.ts';
import type { CallOptions } from '../../routes.ts';
import type { RenewingLease } from '../../secrets/leases/lease.ts';
import type { DatabaseCredentials } from './database-types.ts';

type ReadCredentials = (call: CallOptions) => Promise<DatabaseCredentials>;

/** A lease for a dynamic role, or a function that reads the credentials of a static one. */
export type PoolCredentials = RenewingLease<DatabaseCredentials> | ReadCredentials;

/** The credentials of one connection. */
export interface PoolLogin {
  readonly data: DatabaseCredentials;
  /** Whether the connection may get further queries. */
  isCurrent(): boolean;
  /** Call it when the connection has ended. */
  release(): void;
  /** Call it when the database rejected them. The next login then asks the server. */
  rejected(): void;
  /** Call it when a query failed as if the user were gone. Asks the server in the background. */
  suspect?(): void;
}

type NextLogin = (signal: AbortSignal | undefined) => Promise<PoolLogin>;

/** Returns a function that gets the credentials for a new connection. */
export function poolLogins(credentials: PoolCredentials): NextLogin {
  if (typeof credentials === 'function') return staticLogins(credentials);
  if (typeof credentials?.ready === 'function') return leasedLogins(credentials);
  throw new InvalidInputError(
    'credentials',
    'must be the result of "await leases.issue(…)", or a function that returns a username and a password',
  );
}

function leasedLogins(lease: RenewingLease<DatabaseCredentials>): NextLogin {
  let doubted: DatabaseCredentials | undefined;
  return async signal => {
    const verify = doubted === lease.data;
    await lease.ready({ signal, verify });
    if (verify) doubted = undefined;
    const { data } = lease;
    return {
      data,
      isCurrent: () => lease.usable && lease.data === data,
      release: lease.hold(),
      rejected() {
        doubted = data;
      },
      suspect() {
        if (lease.data === data) lease.ready({ verify: true, timeoutMs: 1 }).catch(() => {});
      },
    };
  };
}

/** How long a new connection waits for the server, if it could try the last password instead. */
const patienceMs = 1000;

function staticLogins(read: ReadCredentials): NextLogin {
  let last: DatabaseCredentials | undefined;

  async function readOr(
    fallback: DatabaseCredentials,
    signal: AbortSignal | undefined,
  ): Promise<DatabaseCredentials> {
    try {
      return (await runAtMost(patienceMs, async signal => read({ signal }), { signal }))?.value ?? fallback;
    } catch (error) {
      const isOutage = isVaultError(error) && classifyRenewal(error).kind === 'transient';
      if (isOutage && !signal?.aborted) return fallback;
      throw error;
    }
  }

  return async signal => {
    const data = await (last === undefined ? read({ signal }) : readOr(last, signal));
    last = data;
    return {
      data,
      isCurrent: () => true, // a new password does not end open connections
      release() {},
      rejected() {
        if (last === data) last = undefined;
      },
    };
  };
}

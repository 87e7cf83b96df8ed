import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { runAtMost } from '../../core/wait.ts';
import type { CallOptions } from '../../routes.ts';
import type { RenewingLease } from '../../secrets/leases/lease.ts';
import type { DatabaseCredentials } from './database-types.ts';

type ReadCredentials = (call: CallOptions) => Promise<DatabaseCredentials>;

/** A lease for a dynamic role, or a function that reads the credentials of a static one. */
export type PoolCredentials = RenewingLease<DatabaseCredentials> | ReadCredentials;

/** Where a pool gets its credentials. During an outage of the server, it keeps offering the last ones. */
export interface PoolSource {
  /** Whether the open connections of replaced credentials stop working. A new password does not affect them. */
  readonly revokes: boolean;
  readonly newest: DatabaseCredentials | undefined;
  /** `failing`: they work, but were not renewed. `stale`: they have expired, and there are no newer ones. */
  readonly state: 'fresh' | 'failing' | 'stale' | 'closed';
  /** Why there are no newer credentials. */
  readonly problem: unknown;
  /** Updates `newest` for a connection that has `limitMs` to log in. Throws if there are no credentials to try. */
  read(limitMs: number | undefined): Promise<void>;
  /** Asks for credentials if they have expired or, with `verify`, were revoked. Does not wait for the server. */
  poll(verify?: boolean): Promise<void>;
  /** Delays the revocation of `newest` until the returned function is called. */
  hold(): () => void;
}

export function poolSource(credentials: PoolCredentials): PoolSource {
  if (typeof credentials === 'function') return staticSource(credentials);
  if (typeof credentials?.ready === 'function') return leasedSource(credentials);
  throw new InvalidInputError(
    'credentials',
    'must be the result of "await leases.issue(…)", or a function that returns a username and a password',
  );
}

function leasedSource(lease: RenewingLease<DatabaseCredentials>): PoolSource {
  let failure: unknown;
  const isClosed = (): boolean => !lease.usable && isVaultError(failure, 'SESSION_CLOSED');

  async function poll(verify = false): Promise<void> {
    failure = await lease.ready({ verify, timeoutMs: 1 }).then(
      () => undefined,
      (error: unknown) => error,
    );
  }

  return {
    revokes: true,
    get newest() {
      return lease.data;
    },
    get state() {
      if (lease.usable) return lease.problem === undefined ? 'fresh' : 'failing';
      return isClosed() ? 'closed' : 'stale';
    },
    get problem() {
      if (lease.usable) return undefined;
      if (!isVaultError(failure, 'TIMEOUT')) return failure;
      const { problem: cause } = lease;
      const why = isVaultError(cause) ? `: ${cause.message}` : '';
      const message = `pgPool: the database rejects the expired credentials, and there are no new ones yet${why}`;
      return new VaultError('TIMEOUT', message, { cause, retryable: true });
    },
    async read() {
      await poll();
      if (isClosed()) throw failure;
    },
    poll,
    hold: () => lease.hold(),
  };
}

/** How long a new connection waits for the server, if it could try the last password instead. */
const patienceMs = 1000;

function staticSource(read: ReadCredentials): PoolSource {
  let newest: DatabaseCredentials | undefined;
  let problem: unknown;
  return {
    revokes: false,
    state: 'fresh',
    get newest() {
      return newest;
    },
    get problem() {
      return problem;
    },
    async read(limitMs) {
      if (newest === undefined) {
        newest = await read({ signal: limitMs ? AbortSignal.timeout(limitMs) : undefined });
        return;
      }
      try {
        // Half of the connection's time is left for the login.
        const waitMs = limitMs ? Math.min(patienceMs, limitMs / 2) : patienceMs;
        newest = (await runAtMost(waitMs, async signal => read({ signal })))?.value ?? newest;
        problem = undefined;
      } catch (error) {
        if (!isVaultError(error)) throw error;
        problem = error;
      }
    },
    async poll() {},
    hold: () => () => {},
  };
}

import type { Clock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { DatabaseCredentials } from './database-types.ts';
import type { PoolSource } from './pool-source.ts';

/** One set of credentials, and the results of logging in to the database with it. */
export interface PoolLogin {
  readonly data: DatabaseCredentials | undefined;
  /** Newer credentials have a higher number. */
  readonly serial: number;
  /** The number of connections, including those that are still logging in. */
  connections: number;
  /** Failed attempts since the last successful one. */
  failures: number;
  retryAtMs: number;
  /** When the database first rejected the credentials. */
  rejectedMs?: number;
  release?: () => void;
}

const firstDelayMs = 50;
const maxDelayMs = 1000;
const firstWaitLimitMs = 60_000;
const maxWaitLimitMs = 480_000;

/**
 * Decides which credentials a pool uses. New ones replace the old ones only when the database has accepted
 * them.
 */
export class PoolLogins {
  readonly source: PoolSource;
  readonly #clock: Clock;
  #newest: PoolLogin = { data: undefined, serial: 0, connections: 0, failures: 0, retryAtMs: 0 };
  #accepted: PoolLogin | undefined;
  /** How many users in a row were replaced at the pool's request without ever logging in. */
  #failedReplacements = 0;

  constructor(source: PoolSource, clock: Clock) {
    this.source = source;
    this.#clock = clock;
  }

  get newest(): PoolLogin {
    const data = this.source.newest;
    const { data: known, serial } = this.#newest;
    if (data?.username !== known?.username || data?.password !== known?.password)
      this.#newest = { data, serial: serial + 1, connections: 0, failures: 0, retryAtMs: 0 };
    return this.#newest;
  }

  /**
   * The credentials for the next connection. While the newest are backing off, the old ones are used, as long
   * as their open connections keep them from being revoked.
   */
  get next(): PoolLogin {
    const { newest } = this;
    const old = this.#accepted;
    return old !== undefined && old.connections > 0 && old.retryAtMs < newest.retryAtMs ? old : newest;
  }

  get hasLoggedIn(): boolean {
    return this.#accepted !== undefined;
  }

  /** Whether there are newer credentials than the database has accepted so far. */
  get isRotating(): boolean {
    return this.hasLoggedIn && this.#accepted !== this.newest;
  }

  /** Whether a connection that is closed now may be impossible to replace. */
  get keepsConnections(): boolean {
    const { state } = this.source;
    return state !== 'ended' && (state !== 'fresh' || this.isRotating);
  }

  /**
   * Classifies the connections of a login. `doubtful` ones belong to a user that the server may have dropped.
   */
  statusOf(login: PoolLogin): 'current' | 'doubtful' | 'retired' {
    const { revokes, state } = this.source;
    if (!revokes) return 'current';
    if (state === 'ended' || login.serial < (this.#accepted?.serial ?? 0)) return 'retired';
    return state === 'stale' || login !== this.newest ? 'doubtful' : 'current';
  }

  /** Counts a connection until the returned function is called. */
  use(login: PoolLogin): () => void {
    // Without a user name, `pg` would fall back on PGUSER and ~/.pgpass.
    if (!login.data?.username)
      throw new InvalidInputError('credentials', 'must have a username and a password');
    if (login.connections++ === 0) login.release = this.source.hold();
    let open = true;
    return () => {
      if (open && --login.connections === 0) login.release?.();
      open = false;
    };
  }

  accepted(login: PoolLogin): void {
    login.failures = 0;
    login.retryAtMs = 0;
    if (login.serial <= (this.#accepted?.serial ?? 0)) return;
    this.#accepted = login;
    this.#failedReplacements = 0;
  }

  failed(login: PoolLogin): void {
    login.failures++;
    this.backOff(login);
    this.suspect(login);
  }

  /**
   * Requests a new user in place of one that the database rejects, as after a restore of the database, unless
   * the previous user still serves the pool.
   */
  rejected(login: PoolLogin): void {
    if (login !== this.newest) return;
    if (!this.source.revokes) {
      // Reading a static role again creates no user, so there is no reason to hold back.
      this.source.reissue();
      return;
    }
    const old = this.#accepted;
    if (old !== login && old?.connections && old.failures === 0) return;
    const nowMs = this.#clock.monotonicMs();
    login.rejectedMs ??= nowMs;
    // If several users in a row never log in, each gets twice as long, so that a replica that lags by minutes
    // catches up with one of them.
    const waitLimitMs =
      this.#failedReplacements === 0 ? 0 : firstWaitLimitMs * 2 ** (this.#failedReplacements - 1);
    if (nowMs - login.rejectedMs < Math.min(waitLimitMs, maxWaitLimitMs)) return;
    if (this.source.reissue() && login !== old) this.#failedReplacements++;
  }

  /** Delays the next attempt with credentials that have failed. */
  backOff(login: PoolLogin): void {
    if (login.failures === 0) return;
    const delayMs = Math.min(firstDelayMs * 2 ** (login.failures - 1), maxDelayMs);
    login.retryAtMs = this.#clock.monotonicMs() + delayMs;
  }

  /** Checks with the server in the background whether an operator has revoked the user. */
  suspect(login: PoolLogin): void {
    if (this.source.revokes && login === this.newest) void this.source.poll(this.source.state !== 'stale');
  }
}

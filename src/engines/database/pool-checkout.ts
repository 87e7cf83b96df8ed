import type { Clock } from '../../core/clock.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { waitAtMost } from '../../core/wait.ts';
import {
  isRejectedLogin,
  loginOf,
  needsCheck,
  type PgClient,
  type PgClientClass,
  type PgConfig,
} from './pg-client.ts';
import type { PoolLogin, PoolLogins } from './pool-logins.ts';

/** The part of `pg.Pool` that is used to check connections out. */
export interface CheckoutPool {
  readonly Client: PgClientClass;
  readonly options: PgConfig;
  readonly idleCount: number;
  readonly waitingCount: number;
  readonly ending: boolean;
}

/**
 * How long rejected logins are retried. The time is shorter before the first success, when the likely cause
 * is a wrong setting.
 */
const retryForMs = 30_000;
const retryFirstForMs = 5000;
const probeTimeoutMs = 10_000;
const probeWaitMs = 1000;
const pollMs = 25;
const sweepMs = 1000;

/** Hands out the connections of a pool, and replaces those of an old user once the new one works. */
export class PoolCheckout {
  readonly #pool: CheckoutPool;
  readonly #connect: () => Promise<PgClient>;
  readonly #logins: PoolLogins;
  readonly #clock: Clock;
  /** Callers that wait for an open connection, because new ones are being rejected. */
  readonly #waiting = new Set<() => void>();
  /**
   * Connections that were checked out before. A new one skips the health check, so that a failing check
   * cannot open connections endlessly.
   */
  readonly #used = new WeakSet<PgClient>();
  /** Open connections that are past their lifetime. */
  readonly #expired = new Set<PgClient>();
  readonly #checkedOut = new WeakSet<PgClient>();
  #probing: Promise<unknown> | undefined;
  #rejection: unknown;
  #isSweepPlanned = false;
  #isDispatchPlanned = false;

  /** @param connect - The pool's original `connect`. */
  constructor(pool: CheckoutPool, connect: () => Promise<PgClient>, logins: PoolLogins, clock: Clock) {
    this.#pool = pool;
    this.#connect = connect;
    this.#logins = logins;
    this.#clock = clock;
  }

  /** @param forQuery - Whether the caller is `pool.query`, which closes its connection after any error. */
  async checkOut(forQuery: boolean): Promise<PgClient> {
    const limitMs = this.#pool.options.connectionTimeoutMillis || Number.POSITIVE_INFINITY;
    const retryMs = Math.min(limitMs, this.#logins.hasLoggedIn ? retryForMs : retryFirstForMs);
    let deadlineMs: number | undefined;
    for (;;) {
      try {
        const client = await this.#connectInTurn(deadlineMs ?? this.#clock.monotonicMs() + retryMs);
        if (client === undefined) break;
        this.#wrapRelease(client, forQuery);
        if (await this.#works(client)) return client;
        client.release(true);
      } catch (error) {
        if (!isRejectedLogin(error)) throw error;
        this.#rejection = error;
        deadlineMs ??= this.#clock.monotonicMs() + retryMs;
        if (this.#clock.monotonicMs() >= deadlineMs) break;
      }
    }
    throw (
      this.#logins.source.problem ?? this.#rejection ?? new Error('timeout exceeded when trying to connect')
    );
  }

  /** Whether the pool must keep old and idle connections open for now. If so, a later sweep closes them. */
  keepsConnections(): boolean {
    const keeps = !this.#pool.ending && this.#logins.keepsConnections;
    if (keeps && !this.#isSweepPlanned) {
      this.#isSweepPlanned = true;
      this.#clock.schedule(sweepMs, () => void this.#sweep());
    }
    return keeps;
  }

  get expiredCount(): number {
    return this.#expired.size;
  }

  expireAfter(lifetimeMs: number, client: PgClient): void {
    const cancel = this.#clock.schedule(lifetimeMs, () => {
      this.#expired.add(client);
      if (!this.#checkedOut.has(client)) this.#closeIdle();
    });
    client.on('end', () => {
      cancel();
      this.#expired.delete(client);
    });
  }

  async #sweep(): Promise<void> {
    await this.#logins.source.poll();
    void this.#probe();
    this.#isSweepPlanned = false;
    this.#closeIdle();
  }

  /**
   * Closes the idle connections that are due. The only public way is to check all of them out and release
   * them.
   */
  #closeIdle(): void {
    if (this.keepsConnections() || this.#pool.ending) return;
    for (let idle = this.#pool.idleCount - this.#pool.waitingCount; idle > 0; idle--)
      this.#connect().then(client => client.release(this.#isDue(client) || undefined), ignore);
  }

  #isDue(client: PgClient): boolean {
    return this.#statusOf(client) === 'retired' || (this.#expired.has(client) && !this.keepsConnections());
  }

  /**
   * Connects once the backoff allows it, or returns `undefined` at the deadline. Without a backoff, the pool
   * is called synchronously, which its `end()` relies on.
   */
  #connectInTurn(deadlineMs: number): Promise<PgClient | undefined> {
    if (this.#waiting.size === 0 && this.#takeTurn()) return this.#connect();
    let turn: () => void;
    const connected = new Promise<{ readonly client: Promise<PgClient> }>(resolve => {
      turn = () => resolve({ client: this.#connect() });
      this.#waiting.add(turn);
    });
    this.#dispatch();
    const waitMs = deadlineMs - this.#clock.monotonicMs();
    return waitAtMost(waitMs, connected, { clock: this.#clock }).then(async result =>
      result === undefined && this.#waiting.delete(turn) ? undefined : (await connected).client,
    );
  }

  /**
   * Returns whether an open connection is idle or a login is due. In the latter case, it delays the next
   * login.
   */
  #takeTurn(): boolean {
    const { idleCount, waitingCount, ending } = this.#pool;
    if (ending || idleCount > waitingCount) return true;
    const { next } = this.#logins;
    if (next.retryAtMs > this.#clock.monotonicMs()) return false;
    this.#logins.backOff(next);
    return true;
  }

  #dispatch(): void {
    for (const turn of this.#waiting) {
      if (!this.#takeTurn()) break;
      this.#waiting.delete(turn);
      turn();
    }
    if (this.#waiting.size === 0 || this.#isDispatchPlanned) return;
    this.#isDispatchPlanned = true;
    this.#clock.schedule(pollMs, () => {
      this.#isDispatchPlanned = false;
      this.#dispatch();
    });
  }

  #wrapRelease(client: PgClient, forQuery: boolean): void {
    const { release } = client;
    this.#checkedOut.add(client);
    client.release = destroy => {
      this.#checkedOut.delete(client);
      const spared = this.keepsConnections() && forQuery && isStatementError(destroy);
      if (spared) needsCheck.add(client);
      release(this.#isDue(client) ? destroy || true : spared ? undefined : destroy);
      this.#dispatch();
    };
  }

  async #works(client: PgClient): Promise<boolean> {
    const isNew = !this.#used.has(client);
    this.#used.add(client);
    const probing = this.#probe();
    if (isNew || this.#pool.ending) return true;
    const hasFailed = needsCheck.delete(client);
    if (!hasFailed && this.#statusOf(client) === 'current') return true;
    // The pool does not listen for errors of a connection that is checked out.
    let isBroken = false;
    const onError = (): void => {
      isBroken = true;
    };
    client.on('error', onError);
    await Promise.all([probing, this.#logins.source.poll()]);
    // This query fails in a failed transaction, and for a dropped user unless its role has `SET ROLE`.
    if (this.#statusOf(client) === 'retired') isBroken = true;
    else await client.query('SELECT current_user').catch(onError);
    client.off('error', onError);
    return !isBroken;
  }

  #statusOf(client: PgClient): ReturnType<PoolLogins['statusOf']> {
    const login = loginOf.get(client);
    // A mock of the pool hands out clients of its own.
    return login === undefined ? 'current' : this.#logins.statusOf(login);
  }

  /**
   * Tries new credentials on a connection outside the pool, which may be full. Only the first attempt is
   * awaited.
   */
  #probe(): Promise<unknown> | undefined {
    const { newest, isRotating } = this.#logins;
    if (!isRotating || this.#pool.ending || this.#logins.source.state === 'ended') return undefined;
    if (this.#probing === undefined && newest.retryAtMs <= this.#clock.monotonicMs()) {
      const attempt = this.#tryLogin(newest).finally(() => {
        this.#probing = undefined;
      });
      this.#probing = waitAtMost(probeWaitMs, attempt, { clock: this.#clock });
    }
    return newest.failures === 0 ? this.#probing : undefined;
  }

  async #tryLogin(login: PoolLogin): Promise<void> {
    try {
      const client = new this.#pool.Client({
        ...this.#pool.options,
        connectionTimeoutMillis: probeTimeoutMs,
      });
      loginOf.set(client, login);
      client.on('error', ignore);
      await client.connect()?.finally(() => client.end(ignore));
    } catch (error) {
      // After "too many connections", the new user can connect only if the old user's connections are closed.
      if (propertiesOf(error).code === '53300') this.#logins.accepted(login);
      // The client has already counted a rejected login. Any other failure needs the backoff too.
      else if (!isRejectedLogin(error)) this.#logins.failed(login);
    }
  }
}

/** Whether the database failed one statement. After errors of class 08 or 57P, it closes the connection. */
function isStatementError(error: unknown): boolean {
  const { severity, code } = propertiesOf(error);
  return severity !== undefined && severity !== 'FATAL' && !/^(08|57P)/.test(String(code));
}

function ignore(): void {}

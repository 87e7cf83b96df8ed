import type { Clock } from '../core/clock.ts';
import { ElapsedTime } from './elapsed-time.ts';
import { never } from './state.ts';

export interface FollowedEvent {
  readonly type: string;
  readonly byMs?: number;
  readonly expiresAt?: Date | undefined;
}

/** `Session` satisfies it. A program's own stand-in may lack the optional members. */
export interface FollowedSession {
  readonly expiresAt?: Date | undefined;
  health?(): { readonly ready: boolean };
  hold(): () => void;
  onEvent(listener: (event: FollowedEvent) => void): () => void;
}

/**
 * Binds a lease to the token that created it, because the server revokes the lease with that token. The
 * session does not revoke a token while it has a binding.
 */
export interface TokenBinding {
  /** Whether the token is currently valid. */
  works(): boolean;
  /** Whether the session no longer renews the token. */
  outdated(): boolean;
  /** The time until the token expires: 0 if it is invalid, `Infinity` while the session renews it. */
  leftMs(): number;
  /** Call this when the request has finished. Until then, it may still be sent with any new token. */
  requestFinished(): void;
  release(): void;
}

/** The binding for a client without a session, about whose token nothing is known. */
export const noBinding: TokenBinding = {
  works: () => true,
  outdated: () => false,
  leftMs: () => never,
  requestFinished() {},
  release() {},
};

/** Tracks the tokens of a session on behalf of the leases and certificates that are revoked with them. */
export class TokenFollower {
  readonly close: () => void;
  readonly #session: FollowedSession;
  readonly #clock: Clock;
  readonly #time: ElapsedTime;
  /** For each request in flight, a function that binds it to the current token as well. */
  readonly #requests = new Set<() => void>();
  /** The current token, or a placeholder for the next one while there is none. */
  #token: { endsMs: number };
  #tokenless: boolean;
  /** Counts lost tokens. When a token becomes invalid, the tokens that it replaced count as invalid too. */
  #losses = 0;

  /** @param onEvent - Called for each event of the session, after the bindings have been updated. */
  constructor(session: FollowedSession, clock: Clock, onEvent: (event: FollowedEvent) => void) {
    this.#session = session;
    this.#clock = clock;
    this.#time = new ElapsedTime(clock);
    this.#tokenless = !this.check() && session.expiresAt === undefined;
    this.#token = { endsMs: this.#timeOf(session.expiresAt) };
    this.close = session.onEvent(event => {
      this.#handleEvent(event);
      onEvent(event);
    });
  }

  /** Returns whether the session has a token. The call also makes it detect a process freeze or a suspend. */
  check(): boolean {
    return this.#session.health?.().ready !== false;
  }

  /** Returns a binding to the current token. Call it before the request that creates a lease. */
  bind(): TokenBinding {
    this.check();
    const losses = this.#losses;
    const tokens = new Set<{ readonly endsMs: number }>();
    const holds: (() => void)[] = [];
    const add = (): void => {
      tokens.add(this.#token);
      holds.push(this.#session.hold());
    };
    const replaced = () => [...tokens].filter(token => token !== this.#token);
    add();
    this.#requests.add(add);
    const binding: TokenBinding = {
      works: () => (this.check() || binding.outdated()) && binding.leftMs() > 0,
      outdated: () => replaced().length > 0,
      leftMs: () => {
        if (losses !== this.#losses) return 0;
        return Math.max(0, Math.min(...replaced().map(token => token.endsMs)) - this.#time.nowMs());
      },
      requestFinished: () => this.#requests.delete(add),
      release() {
        binding.requestFinished();
        for (const release of holds.splice(0)) release();
      },
    };
    return binding;
  }

  #handleEvent({ type, expiresAt }: FollowedEvent): void {
    if (type === 'token-lost' || type === 'token-expired' || type === 'closed') {
      this.#losses++;
      this.#tokenless = true;
      this.#token = { endsMs: never };
    }
    if (type === 'login') {
      if (!this.#tokenless) this.#token = { endsMs: never };
      this.#tokenless = false;
      for (const add of this.#requests) add();
    }
    if (type === 'login' || type === 'renewed') this.#token.endsMs = this.#timeOf(expiresAt);
  }

  #timeOf(date: Date | undefined): number {
    return date === undefined ? never : this.#time.nowMs() + date.getTime() - this.#clock.nowMs();
  }
}

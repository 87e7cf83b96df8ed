import { captureContext } from '#platform';
import { ChangeNotifier } from '../../core/change-notifier.ts';
import type { Clock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { ElapsedTime } from '../../renewal/elapsed-time.ts';
import { noBinding, type TokenBinding } from '../../renewal/token-follower.ts';
import type { CertificateVersion } from './certificate-types.ts';
import type { IssuedVersion } from './issue-version.ts';

interface Held extends IssuedVersion {
  readonly binding: TokenBinding;
}

/**
 * The certificates that may be in use: the newest, and those that listeners and open connections still have.
 */
export class HeldCertificates {
  readonly #clock: Clock;
  readonly #time: ElapsedTime;
  readonly #inContext = captureContext();
  readonly #listeners = new Set<ChangeNotifier<Held>>();
  /**
   * The certificates with a lease. Their bindings keep the session from revoking their tokens, and so them.
   */
  readonly #leased = new Set<Held>();
  #newest: Held | undefined;

  constructor(clock: Clock, time: ElapsedTime) {
    this.#clock = clock;
    this.#time = time;
  }

  get current(): CertificateVersion {
    // This is always set, because `certificate()` returns only after the first certificate was issued.
    return (this.#newest as Held).version;
  }

  /** The binding to the token that the newest certificate is revoked with. */
  get binding(): TokenBinding {
    return this.#newest?.binding ?? noBinding;
  }

  get newestWorks(): boolean {
    return this.#newest !== undefined && this.#works(this.#newest);
  }

  get allWork(): boolean {
    return this.newestWorks && [...this.#listeners].every(({ accepted }) => this.#works(accepted));
  }

  get listenerFails(): boolean {
    return [...this.#listeners].some(({ failure }) => failure !== undefined);
  }

  add(issued: IssuedVersion, binding: TokenBinding): void {
    const held = { ...issued, binding: issued.leased ? binding : noBinding };
    this.#newest = held;
    if (issued.leased) this.#leased.add(held);
    else binding.release();
    for (const listener of this.#listeners) listener.offer(held);
  }

  listen(listener: (version: CertificateVersion) => unknown, onError: (error: unknown) => void): () => void {
    if (typeof listener !== 'function') throw new InvalidInputError('listener', 'must be a function');
    const handover = new ChangeNotifier(this.#newest as Held, held => listener(held.version), {
      clock: this.#clock,
      onError,
      inContext: this.#inContext,
    });
    this.#listeners.add(handover);
    return () => {
      this.#listeners.delete(handover);
      void handover.close();
    };
  }

  /** Lets the session revoke the tokens of certificates that have expired and are no longer in use. */
  releaseExpired(): void {
    for (const held of this.#leased) {
      const used = held === this.#newest || [...this.#listeners].some(listener => listener.uses(held));
      if (used || this.#time.nowMs() < held.expiresMs) continue;
      this.#leased.delete(held);
      held.binding.release();
    }
  }

  close(): void {
    for (const listener of this.#listeners) void listener.close();
    for (const { binding } of this.#leased) binding.release();
  }

  #works({ expiresMs, version, binding }: Held): boolean {
    return (
      this.#time.nowMs() < expiresMs && this.#clock.nowMs() < version.expiresAt.getTime() && binding.works()
    );
  }
}

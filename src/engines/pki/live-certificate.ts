import { type Clock, clockJumps, dateOf } from '../../core/clock.ts';
import { isVaultError, VaultError } from '../../core/errors.ts';
import { EventFeed } from '../../core/event-feed.ts';
import { onAbort } from '../../core/on-abort.ts';
import { abortable } from '../../core/wait.ts';
import type { Call } from '../../http/call.ts';
import { classifyRenewal } from '../../renewal/classify-failure.ts';
import type { RenewalConfig } from '../../renewal/config.ts';
import type { PlainRenewalEvent, RenewalEffect } from '../../renewal/event.ts';
import { type Failure, initialRenewal, type RenewalState, usable } from '../../renewal/state.ts';
import { step } from '../../renewal/step.ts';
import type { Session } from '../../session/session.ts';
import { renewalConfig } from '../../session/session-options.ts';
import type {
  CertificateEvent,
  CertificateHealth,
  CertificateOptions,
  CertificateVersion,
  PlainCertificateEvent,
  RenewingCertificate,
} from './certificate-types.ts';
import { issueCall } from './issue-call.ts';
import { type IssuedVersion, issueVersion } from './issue-version.ts';

/** Timers stand still while a machine sleeps, so the wall clock is read at least this often. */
const longestSleepMs = 60_000;

/** Shorter than after a denied login, because there is no lockout to wait for. */
const deniedBackoff = { minMs: 1000, maxMs: 30_000 };

/** Runs the state machine of `renewal/` for one certificate. A login of the machine issues a new one. */
export class LiveCertificate implements RenewingCertificate {
  readonly #session: Session;
  readonly #clock: Clock;
  readonly #call: Call;
  readonly #config: RenewalConfig;
  readonly #readClocks: ReturnType<typeof clockJumps>;
  readonly #feed = new EventFeed<CertificateEvent>();
  /** How each attempt ended, for those who wait. */
  readonly #outcomes = new EventFeed<CertificateVersion | VaultError>();
  readonly #cleanUps = new Set<() => void>();
  #state: RenewalState = initialRenewal;
  #issued: IssuedVersion | undefined;
  #attempt: AbortController | undefined;
  #cancelTimer: (() => void) | undefined;
  #logins = 0;

  constructor(session: Session, options: CertificateOptions) {
    const {
      role,
      mount = 'pki',
      request,
      operationMs = 30_000,
      backoff,
      identity,
      signal,
      onEvent,
    } = options;
    this.#session = session;
    this.#clock = session.vault.clock;
    this.#config = renewalConfig({ operationMs, backoff, identity, deniedBackoff }, session.vault.random);
    this.#call = { ...issueCall({ pki: mount, role }, request), timeoutMs: operationMs };
    this.#readClocks = clockJumps(this.#clock);
    if (onEvent) this.#feed.listen(onEvent);
    for (const each of [session.signal, signal])
      if (each) this.#cleanUps.add(onAbort(each, () => this.close()));
    this.#cleanUps.add(
      session.onEvent(({ type }) => {
        if (type === 'login') this.#loggedIn();
      }),
    );
  }

  get current(): CertificateVersion {
    // `certificate()` returns only after the first one.
    return (this.#issued as IssuedVersion).version;
  }

  get events(): AsyncIterable<CertificateEvent> {
    return this.#feed;
  }

  onEvent(listener: (event: CertificateEvent) => void): () => void {
    return this.#feed.listen(listener);
  }

  health(): CertificateHealth {
    const { closed, token, trouble, plan } = this.#state;
    const renewsAt = dateOf(this.#clock, plan.atMs);
    if (closed) return { ready: false, state: 'closed', renewsAt };
    const ready =
      usable(token, this.#clock.monotonicMs()) && this.#clock.nowMs() < this.current.expiresAt.getTime();
    if (!ready) return { ready, state: 'expired', renewsAt };
    return { ready, state: trouble === undefined ? 'fresh' : 'degraded', renewsAt };
  }

  renew({ signal }: { readonly signal?: AbortSignal | undefined } = {}): Promise<CertificateVersion> {
    return this.obtain(() => false, signal);
  }

  /** Asks for a certificate now, and waits for it as long as `waitsOn` says after each failure. */
  obtain(waitsOn: (error: VaultError) => boolean, signal?: AbortSignal): Promise<CertificateVersion> {
    if (this.#state.closed) return Promise.reject(closedError());
    return abortable({ signal, where: 'certificate' }, (resolve, reject) => {
      this.#step({ type: 'ask' });
      return this.#outcomes.listen(outcome => {
        if (!isVaultError(outcome)) resolve(outcome);
        else if (!waitsOn(outcome)) reject(outcome);
      });
    });
  }

  close(): void {
    if (this.#state.closed) return;
    this.#step({ type: 'close' });
    this.#attempt?.abort();
    for (const cleanUp of this.#cleanUps) cleanUp();
    this.#outcomes.publish(closedError());
    this.#emit({ type: 'closed' });
    this.#feed.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }

  #step(event: PlainRenewalEvent): void {
    const atMs = this.#clock.monotonicMs();
    // Without a valid certificate, peers are always waiting.
    const full = { ...event, atMs, jitter: this.#session.vault.random(), waiting: true };
    const { state, effects } = step(this.#state, full, this.#config);
    this.#state = state;
    this.#cancelTimer?.();
    if (state.closed) return;
    const delayMs = Math.min(longestSleepMs, Math.max(1, Math.ceil(state.wakeMs - atMs)));
    this.#cancelTimer = this.#clock.schedule(delayMs, () => this.#wake());
    for (const effect of effects) this.#carryOut(effect);
  }

  #wake(): void {
    const { jumpedMs } = this.#readClocks();
    this.#step(jumpedMs > 0 ? { type: 'jumped', byMs: jumpedMs } : { type: 'tick' });
  }

  #carryOut(effect: RenewalEffect): void {
    if (this.#state.closed) return; // by a listener
    switch (effect.type) {
      case 'login':
        void this.#issue(effect.work);
        break;
      case 'abort':
        this.#attempt?.abort();
        break;
      case 'timedOut':
        this.#failed(
          new VaultError('TIMEOUT', `${this.#call.route}: no answer within ${this.#config.operationMs} ms`, {
            retryable: true,
          }),
        );
        break;
      case 'expired':
        this.#emit({ type: 'expired', serialNumber: this.current.serialNumber });
        this.#step({ type: 'wanted' });
        break;
    }
  }

  /** Never throws: a failure is an event for the state machine. */
  async #issue(work: number): Promise<void> {
    this.#attempt = new AbortController();
    const { signal } = this.#attempt;
    const logins = this.#logins;
    try {
      const issued = await issueVersion(this.#session.vault, { ...this.#call, signal });
      if (signal.aborted) return;
      this.#adopt(work, issued);
      if (issued.leased && logins !== this.#logins) this.#loggedIn();
    } catch (cause) {
      if (signal.aborted) return;
      const error = isVaultError(cause)
        ? cause
        : new VaultError('PROTOCOL', `${this.#call.route}: the answer is not a certificate`, { cause });
      this.#step({ type: 'loginFailed', work, failure: classify(error) });
      this.#failed(error);
    }
  }

  #adopt(work: number, issued: IssuedVersion): void {
    const { version, grant, warnings, leased } = issued;
    this.#issued = issued;
    this.#readClocks(); // an earlier jump does not age this certificate
    if (leased) this.#holdToken(grant.ttlMs);
    this.#step({ type: 'loginDone', work, grant });
    this.#outcomes.publish(version);
    this.#emit({
      type: 'issued',
      serialNumber: version.serialNumber,
      expiresAt: version.expiresAt,
      warnings,
    });
  }

  /** Keeps the session from revoking the token, and with it a certificate that may still be in use. */
  #holdToken(forMs: number): void {
    const release = this.#session.hold();
    const end = (): void => {
      this.#cleanUps.delete(end);
      cancel();
      release();
    };
    const cancel = this.#clock.schedule(forMs, end);
    this.#cleanUps.add(end);
  }

  /** A certificate with a lease ends with the old token. Any other needs an attempt only if the last one failed. */
  #loggedIn(): void {
    this.#logins++;
    if (this.#issued?.leased) this.#step({ type: 'ask', reason: 'changed' });
    else this.#step({ type: 'changed' });
  }

  #failed(error: VaultError): void {
    this.#outcomes.publish(error);
    this.#emit({ type: 'issue-failed', code: error.code, message: error.message });
  }

  #emit(event: PlainCertificateEvent): void {
    this.#feed.publish({ ...event, at: new Date(this.#clock.nowMs()) });
  }
}

function classify(error: VaultError): Failure {
  const { code } = error;
  // Each attempt would create another request that people have to approve.
  if (code === 'APPROVAL_PENDING') return { kind: 'hopeless', code };
  const failure = classifyRenewal(error);
  return failure.kind === 'refused' || code === 'PROTOCOL' ? { kind: 'denied', code } : failure;
}

function closedError(): VaultError {
  return new VaultError('SESSION_CLOSED', 'certificate: it was closed, or its session was');
}

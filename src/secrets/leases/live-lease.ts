import { dateOf } from '../../core/clock.ts';
import { isVaultError, VaultError, type VaultErrorCode } from '../../core/errors.ts';
import { approvalOf } from '../../http/approval-pending.ts';
import { classifyLogin, classifyRenewal } from '../../renewal/classify-failure.ts';
import type { PlainRenewalEvent, RenewalEffect, RenewalEvent } from '../../renewal/event.ts';
import { type Grant, initialRenewal, never, type RenewalState, stuck } from '../../renewal/state.ts';
import { step } from '../../renewal/step.ts';
import type { CallOptions } from '../../routes.ts';
import type { Lease, LeaseIssue } from './lease.ts';
import type { Issued, LeaseHost } from './lease-host.ts';
import { leaseGrant, renewLease, revokeLease } from './lease-requests.ts';

interface Credentials<Data> {
  readonly data: Data;
  readonly leaseId: string;
  /** Stops keeping the token alive that they were made with. */
  readonly release: () => void;
  /** How many tokens the session had had when they were requested. */
  readonly tokens: number;
}

/** One lease. Runs the state machine of `renewal/` as a session does: a login means here to issue new credentials. */
export class LiveLease<Data> implements Lease<Data> {
  readonly #host: LeaseHost;
  readonly #name: string;
  readonly #issue: LeaseIssue<Data>;
  readonly #listeners = new Set<(data: Data) => void | Promise<void>>();
  #state: RenewalState = initialRenewal;
  #credentials: Credentials<Data> | undefined;
  #controller: AbortController | undefined;
  #problem: unknown;
  #ended = false;

  constructor(host: LeaseHost, name: string, issue: LeaseIssue<Data>) {
    this.#host = host;
    this.#name = name;
    this.#issue = issue;
  }

  get data(): Data {
    return (this.#credentials as Credentials<Data>).data;
  }

  get leaseId(): string {
    return this.#credentials?.leaseId ?? '';
  }

  get expiresAt(): Date | undefined {
    return dateOf(this.#host.vault.clock, this.#expiresMs);
  }

  get usable(): boolean {
    const { token } = this.#state;
    return !this.#ended && token !== undefined && this.#host.vault.clock.monotonicMs() < token.expiresMs;
  }

  get problem(): unknown {
    return this.#problem;
  }

  onChange(listener: (data: Data) => void | Promise<void>): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async revoke(): Promise<void> {
    this.stop();
    this.#host.remove(this as LiveLease<unknown>);
    await this.revokeCurrent();
    this.release();
  }

  /** Issues credentials for the first time, for a caller who waits for them. */
  async first(options: CallOptions): Promise<void> {
    const { tokens, vault } = this.#host;
    const sentMs = vault.clock.monotonicMs();
    this.step({ type: 'open' });
    try {
      const issued = await this.#host.ask(this.#issue, options);
      const { credentials, grant } = this.#accept(issued, tokens, sentMs);
      this.step({ type: 'loginDone', work: this.#state.lastWork, grant }, credentials);
    } catch (error) {
      this.stop();
      throw error;
    }
  }

  begin(): void {
    this.#host.plan(this as LiveLease<unknown>, this.#state.wakeMs);
  }

  /** Ends all renewals. */
  stop(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#controller?.abort();
  }

  /** Stops keeping the token alive that the lease was made with. */
  release(): void {
    this.#credentials?.release();
  }

  /** Returns whether the server revoked the lease. */
  async revokeCurrent(signal?: AbortSignal): Promise<boolean> {
    return this.#credentials !== undefined && (await this.#revoke(this.#credentials.leaseId, signal));
  }

  /** The session's token died, and this lease with it. */
  tokenDied(): void {
    const { token } = this.#state;
    if (token !== undefined) this.step({ type: 'lost', serial: token.serial });
  }

  /** The session has a new token. If this lease was made with an older one, it is issued anew. */
  tokenReplaced(tokens: number): void {
    if (stuck(this.#state)) return; // it would create another request that people have to approve
    if (this.#credentials !== undefined && this.#credentials.tokens < tokens)
      this.step({ type: 'ask', reason: 'changed' });
  }

  step(event: PlainRenewalEvent, arrived?: Credentials<Data>): void {
    if (this.#ended) return;
    const { clock, random } = this.#host.vault;
    const full = { ...event, atMs: clock.monotonicMs(), jitter: random(), waiting: false } as RenewalEvent;
    const { state, effects } = step(this.#state, full, this.#host.config);
    this.#state = state;
    for (const effect of effects) this.#carryOut(effect, arrived);
    if (this.#credentials !== undefined) this.begin();
  }

  #carryOut(effect: RenewalEffect, arrived: Credentials<Data> | undefined): void {
    switch (effect.type) {
      case 'login':
        // The first time, the caller of `first` does it.
        if (effect.reason !== 'open') this.#host.run(() => this.#issueAgain(effect.work));
        break;
      case 'renew':
        this.#host.run(() => this.#renew(effect.work));
        break;
      case 'abort':
        this.#controller?.abort();
        break;
      case 'adopt':
        this.#adopt(arrived as Credentials<Data>);
        break;
      case 'discard':
        if (arrived !== undefined) void this.#revoke(arrived.leaseId).then(arrived.release);
        break;
      case 'timedOut':
        this.#failed(
          effect.kind === 'login' ? 'issue-failed' : 'renewal-failed',
          new VaultError('TIMEOUT', `${this.#name}: no answer within ${this.#host.config.operationMs} ms`),
          'TIMEOUT',
        );
        break;
      case 'lost':
      case 'expired':
        this.#host.emit(effect.type, this.#name, this.#expiresMs);
        break;
    }
  }

  /** Ignores `retire`: the old lease is revoked when all listeners have changed to the new credentials. */
  #adopt(arrived: Credentials<Data>): void {
    const old = this.#credentials;
    this.#credentials = arrived;
    this.#problem = undefined;
    this.#host.emit('issued', this.#name, this.#expiresMs);
    if (old === undefined) return;
    const done = [...this.#listeners].map(async listener => await listener(arrived.data));
    const revokeOld = async (): Promise<void> => {
      await this.#revoke(old.leaseId);
      old.release();
    };
    void Promise.allSettled(done).then(() => this.#host.run(revokeOld));
  }

  #failed(type: 'issue-failed' | 'renewal-failed', error: unknown, code: VaultErrorCode): void {
    // The error of an issue that people have to approve is needed to unwrap it later.
    if (type === 'issue-failed' || !stuck(this.#state)) this.#problem = error;
    this.#host.emit(type, this.#name, this.#expiresMs, { code, approval: approvalOf(error) });
  }

  get #expiresMs(): number {
    return this.#state.token?.expiresMs ?? never;
  }

  async #issueAgain(work: number): Promise<void> {
    if (this.#ended || this.#state.work?.id !== work) return;
    this.#controller = new AbortController();
    const { signal } = this.#controller;
    const { tokens, vault } = this.#host;
    const sentMs = vault.clock.monotonicMs();
    try {
      const issued = await this.#host.ask(this.#issue, { signal });
      const { credentials, grant } = this.#accept(issued, tokens, sentMs);
      if (this.#ended) {
        await this.#revoke(credentials.leaseId);
        credentials.release();
        return;
      }
      this.step({ type: 'loginDone', work, grant }, credentials);
      // If the token was replaced meanwhile, they may have been made with the old one.
      if (tokens < this.#host.tokens) this.tokenReplaced(this.#host.tokens);
    } catch (error) {
      if (this.#ended || signal.aborted) return;
      const failure = classifyLogin(error);
      this.step({ type: 'loginFailed', work, failure });
      this.#failed('issue-failed', error, failure.code);
    }
  }

  async #renew(work: number): Promise<void> {
    if (this.#ended || this.#state.work?.id !== work) return;
    this.#controller = new AbortController();
    const { signal } = this.#controller;
    const { config, vault } = this.#host;
    const sentMs = vault.clock.monotonicMs();
    try {
      const answer = await renewLease(vault, this.leaseId, config.incrementMs, signal);
      // The answer to an aborted renewal is ignored: the next renewal is planned already.
      if (this.#ended || this.#state.work?.id !== work) return;
      this.step({ type: 'renewDone', work, grant: leaseGrant(this.#name, answer, sentMs) });
      if (this.#state.trouble === undefined) this.#problem = undefined;
      this.#host.emit('renewed', this.#name, this.#expiresMs);
    } catch (error) {
      if (this.#ended || signal.aborted) return;
      const failure = classifyRenewal(error);
      this.step({ type: 'renewFailed', work, failure });
      this.#failed('renewal-failed', error, failure.code);
    }
  }

  #accept(
    { answer, release }: Issued<Data>,
    tokens: number,
    sentMs: number,
  ): { credentials: Credentials<Data>; grant: Grant } {
    const leaseId = answer?.lease_id;
    if (typeof leaseId !== 'string' || leaseId === '') {
      release();
      throw new VaultError('PROTOCOL', `${this.#name}: the answer has no lease; this secret does not expire`);
    }
    try {
      const grant = leaseGrant(this.#name, answer, sentMs);
      return { credentials: { data: answer.data, leaseId, release, tokens }, grant };
    } catch (error) {
      void this.#revoke(leaseId).then(release);
      throw error;
    }
  }

  async #revoke(leaseId: string, signal?: AbortSignal): Promise<boolean> {
    try {
      await revokeLease(this.#host.vault, leaseId, signal);
      this.#host.emit('revoked', this.#name, never);
      return true;
    } catch (error) {
      const code = signal?.aborted ? 'TIMEOUT' : isVaultError(error) ? error.code : 'SERVER_ERROR';
      this.#host.emit('revoke-failed', this.#name, never, { code });
      return false;
    }
  }
}

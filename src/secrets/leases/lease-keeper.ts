import { publish } from '#platform';
import { type Clock, dateOf } from '../../core/clock.ts';
import { EventFeed } from '../../core/event-feed.ts';
import { onAbort } from '../../core/on-abort.ts';
import type { RenewalConfig } from '../../renewal/config.ts';
import type { CallOptions } from '../../routes.ts';
import { DueQueue } from './due-queue.ts';
import type { LeaseClient, LeaseEvent, LeaseHolder, LeaseIssue } from './lease.ts';
import type { Issued, LeaseFailure, LeaseHost } from './lease-host.ts';
import type { LiveLease } from './live-lease.ts';

export interface LeaseKeeperOptions {
  readonly concurrency: number;
  readonly incrementMs: number | undefined;
}

/** Runs the leases of a `LeaseSet` with one timer, and limits how many requests run at a time. */
export class LeaseKeeper implements LeaseHost {
  readonly vault: LeaseClient;
  readonly config: RenewalConfig;
  readonly leases: Set<LiveLease<unknown>> = new Set();
  readonly feed: EventFeed<LeaseEvent> = new EventFeed();
  readonly #clock: Clock;
  readonly #holder: LeaseHolder | undefined;
  readonly #concurrency: number;
  readonly #due = new DueQueue<LiveLease<unknown>>();
  readonly #waiting: (() => Promise<void>)[] = [];
  readonly #stops: (() => void)[] = [];
  #running = 0;
  #tokens = 0;
  #tokenless = false;
  #cancelTimer: (() => void) | undefined;
  #armedForMs: number = never;
  #closed = false;
  #ending: Promise<void> | undefined;

  constructor(source: LeaseClient | LeaseHolder, { concurrency, incrementMs }: LeaseKeeperOptions) {
    this.#holder = 'vault' in source ? source : undefined;
    this.vault = 'vault' in source ? source.vault : source;
    this.#clock = this.vault.clock;
    this.#concurrency = concurrency;
    this.config = {
      phase: this.vault.random(),
      incrementMs,
      baseDelayMs: 1000,
      maxDelayMs: 60_000,
      maxDelayWantedMs: 60_000,
      // Short, because a denied issue is no lockout: it works again as soon as the policy allows it.
      deniedMinMs: 1000,
      deniedMaxMs: 60_000,
      // Long, because with many leases a request may have to wait for its turn.
      operationMs: 60_000,
    };
    if (this.#holder === undefined) return;
    this.#stops.push(onAbort(this.#holder.signal, () => void this.close({ revoke: false })));
    this.#stops.push(this.#holder.onEvent(event => this.#sessionEvent(event)));
  }

  get closed(): boolean {
    return this.#closed;
  }

  /** May be called more than once. */
  close(options: { readonly revoke?: boolean | undefined } = {}): Promise<void> {
    this.#ending ??= this.#end(options);
    return this.#ending;
  }

  async #end(options: { readonly revoke?: boolean | undefined }): Promise<void> {
    this.#closed = true;
    for (const stop of this.#stops) stop();
    this.#cancelTimer?.();
    const leases = [...this.leases];
    // Requests that still wait for their turn now only revoke leases that were replaced.
    for (const lease of leases) lease.stop();
    if (options.revoke !== false) await this.#revokeAll([...leases]);
    for (const lease of leases) lease.release();
    this.leases.clear();
    this.feed.close();
  }

  /** Gives up when no lease could be revoked for a while: the server is away, and the leases expire by themselves. */
  async #revokeAll(queue: LiveLease<unknown>[]): Promise<void> {
    const silence = new AbortController();
    const wait = (): (() => void) => this.#clock.schedule(longestSilenceMs, () => silence.abort());
    let cancel = wait();
    const worker = async (): Promise<void> => {
      for (let lease = queue.pop(); lease !== undefined; lease = queue.pop()) {
        if (!(await lease.revokeCurrent(silence.signal))) continue;
        cancel();
        cancel = wait();
      }
    };
    await Promise.all(Array.from({ length: this.#concurrency }, worker));
    cancel();
  }

  get tokens(): number {
    return this.#tokens;
  }

  async ask<Data>(issue: LeaseIssue<Data>, call: CallOptions): Promise<Issued<Data>> {
    const before = this.#holder?.hold();
    try {
      const answer = await issue(call);
      const after = this.#holder?.hold();
      return {
        answer,
        release: () => {
          before?.();
          after?.();
        },
      };
    } catch (error) {
      before?.();
      throw error;
    }
  }

  plan(lease: LiveLease<unknown>, wakeMs: number): void {
    if (this.#closed) return;
    this.#due.set(lease, wakeMs);
    this.#arm();
  }

  remove(lease: LiveLease<unknown>): void {
    this.leases.delete(lease);
    this.#due.delete(lease);
    this.#arm();
  }

  run(work: () => Promise<void>): void {
    this.#waiting.push(work);
    this.#pump();
  }

  emit(type: LeaseEvent['type'], name: string, expiresMs: number, failure?: LeaseFailure): void {
    const expiresAt = dateOf(this.#clock, expiresMs);
    const at = new Date(this.#clock.nowMs());
    const event: LeaseEvent = { type, at, name, expiresAt, code: failure?.code, approval: failure?.approval };
    publish('lease', () => event);
    this.feed.publish(event);
  }

  #pump(): void {
    while (this.#running < this.#concurrency) {
      const work = this.#waiting.shift();
      if (work === undefined) return;
      this.#running++;
      void work().finally(() => {
        this.#running--;
        this.#pump();
      });
    }
  }

  #arm(): void {
    const dueMs = this.#due.nextMs;
    if (dueMs === this.#armedForMs) return;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.#armedForMs = dueMs;
    if (dueMs === never || this.#closed) return;
    const delayMs = Math.max(0, Math.ceil(dueMs - this.#clock.monotonicMs()));
    this.#cancelTimer = this.#clock.schedule(delayMs, () => {
      this.#armedForMs = never;
      const nowMs = this.#clock.monotonicMs();
      for (let lease = this.#due.take(nowMs); lease !== undefined; lease = this.#due.take(nowMs)) {
        lease.step({ type: 'tick' });
      }
      this.#arm();
    });
  }

  #sessionEvent({ type, byMs = 0 }: { readonly type: string; readonly byMs?: number }): void {
    if (type === 'token-lost' || type === 'token-expired') {
      this.#tokens++;
      this.#tokenless = true;
      for (const lease of [...this.leases]) lease.tokenDied();
    } else if (type === 'login') {
      // What was requested after the last token died was made with this one.
      if (!this.#tokenless) this.#tokens++;
      this.#tokenless = false;
      for (const lease of [...this.leases]) lease.tokenReplaced(this.#tokens);
    } else if (type === 'clock-jumped') {
      // After the session: if its token has expired, so have the leases.
      queueMicrotask(() => {
        for (const lease of [...this.leases]) lease.step({ type: 'jumped', byMs });
      });
    }
  }
}

const longestSilenceMs = 10_000;
const never: number = Number.POSITIVE_INFINITY;

import { captureContext } from '#platform';
import { ChangeNotifier } from '../../core/change-notifier.ts';
import type { Clock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { printWarning } from '../../core/warn.ts';
import type { TokenBinding } from '../../renewal/token-follower.ts';
import { useMs } from '../../renewal/wait-for-replacement.ts';
import type { InContext } from '../caller-fallback.ts';

/** One set of credentials. */
export interface LeaseVersion<Data> {
  readonly data: Data;
  readonly leaseId: string;
  readonly binding: TokenBinding;
  /** The async context of the call that has requested it, if the creator's token had ended. */
  readonly asCaller?: InContext | undefined;
  /** When the lease expires or expired. */
  expiresMs: number;
  holds: number;
  /** When `ready` last returned it, on the monotonic clock. */
  returnedMs?: number;
  /** Set if `reissue` is replacing it, because its consumer was rejected. */
  isRejected?: true;
}

interface LeaseVersionsOptions<Data> {
  readonly name: string;
  readonly clock: Clock;
  readonly revokeAfterMs: number | undefined;
  /** Called once for each replaced version, when nobody uses it any more. */
  readonly onUnused: (version: LeaseVersion<Data>) => void;
}

/** The newest credentials of a lease, the replaced ones that are still in use, and who uses them. */
export class LeaseVersions<Data> {
  newest: LeaseVersion<Data>;
  readonly #inContext = captureContext();
  readonly #options: LeaseVersionsOptions<Data>;
  /** Maps each replaced version to the function that cancels its revocation, once that is scheduled. */
  readonly #replaced = new Map<LeaseVersion<Data>, (() => void) | undefined>();
  readonly #listeners = new Map<unknown, ChangeNotifier<LeaseVersion<Data>>>();
  /** Includes listeners that were unsubscribed during a call, until that call finishes. */
  readonly #handovers = new Set<ChangeNotifier<LeaseVersion<Data>>>();

  constructor(first: LeaseVersion<Data>, options: LeaseVersionsOptions<Data>) {
    this.newest = first;
    this.#options = options;
  }

  /** The listeners that fail or hang. */
  get lagging(): readonly ChangeNotifier<LeaseVersion<Data>>[] {
    return [...this.#listeners.values()].filter(({ isLagging }) => isLagging);
  }

  get listenerError(): unknown {
    return this.lagging.find(({ failure }) => failure)?.failure?.error;
  }

  /**
   * Whether a response duplicates a known version. The data is compared too, because a mock may use one lease
   * id for all credentials.
   */
  has(leaseId: string, data: Data): boolean {
    return [this.newest, ...this.#replaced.keys()].some(
      version => version.leaseId === leaseId && textOf(version.data) === textOf(data),
    );
  }

  add(version: LeaseVersion<Data>): void {
    this.#replaced.set(this.newest, undefined);
    this.newest = version;
    this.#dropUnused();
  }

  /** Passes the newest version to the listeners. */
  handOver(): void {
    for (const handover of [...this.#handovers]) handover.offer(this.newest);
  }

  listen(listener: (data: Data) => unknown, onError: ((error: unknown) => void) | undefined): () => void {
    if (!listener) return () => {};
    if (typeof listener !== 'function') throw new InvalidInputError('listener', 'must be a function');
    const { name, clock } = this.#options;
    // The warning leaves out the listener's error, which may quote the credentials.
    const warn = (): void =>
      printWarning(`${name}: a listener failed and will be called again; see lease.problem`);
    const options = {
      clock,
      onError: onError ?? warn,
      onSettled: () => this.#dropUnused(),
      inContext: this.#inContext,
    };
    const handover =
      this.#listeners.get(listener) ?? new ChangeNotifier(this.newest, ({ data }) => listener(data), options);
    this.#listeners.set(listener, handover);
    this.#handovers.add(handover);
    return () => {
      if (this.#listeners.get(listener) === handover) this.#listeners.delete(listener);
      void handover.close().then(() => {
        this.#handovers.delete(handover);
        this.#dropUnused();
      });
    };
  }

  hold(): () => void {
    const version = this.newest;
    let held = true;
    version.holds++;
    return () => {
      if (held) version.holds--;
      held = false;
      this.#dropUnused();
    };
  }

  /** Stops all listeners and timers. Returns the versions that are left. */
  close(): LeaseVersion<Data>[] {
    for (const handover of this.#handovers) void handover.close();
    for (const cancel of this.#replaced.values()) cancel?.();
    const left = [...this.#replaced.keys(), this.newest];
    this.#replaced.clear();
    return left;
  }

  #dropUnused(): void {
    const { clock, revokeAfterMs, onUnused } = this.#options;
    for (const [version, delayed] of this.#replaced) {
      if (delayed || version.holds > 0 || [...this.#handovers].some(each => each.uses(version))) continue;
      const drop = (): void => {
        this.#replaced.delete(version);
        onUnused(version);
      };
      const { returnedMs = Number.NEGATIVE_INFINITY } = version;
      const delayMs = revokeAfterMs ?? returnedMs + useMs - clock.monotonicMs();
      if (delayMs <= 0) drop();
      else this.#replaced.set(version, clock.schedule(delayMs, drop));
    }
  }
}

function textOf(data: unknown): string {
  return JSON.stringify(data, (_, value) => (typeof value === 'bigint' ? String(value) : value));
}

import type { VaultClient } from '../../client.ts';
import type { Clock } from '../../core/clock.ts';
import { eitherSignal } from '../../core/either-signal.ts';
import type { VaultError } from '../../core/errors.ts';
import { isVaultError } from '../../core/errors.ts';
import { sleep } from '../../core/wait.ts';
import type { ConnectionWatch } from '../../http/connection-watch.ts';
import type { SealStatus } from '../../sys/routes.ts';
import { isShuttingDown } from './is-shutting-down.ts';
import { pollNode } from './poll-node.ts';
import { type Continuity, RestartEvidence } from './restart-evidence.ts';

/** What one poll has shown. */
export interface Observation {
  /** A process that is shutting down is never `sealed`, because it must not get shares. */
  readonly state: 'unsealed' | 'down' | 'sealed' | 'unknown';
  /** True if the node is down, or has been since its previous response. */
  readonly wasDown: boolean;
  readonly continuity: Continuity;
  readonly status: SealStatus | undefined;
  readonly error: VaultError | undefined;
}

/** The time between polls while a node's state is in doubt. A real restart takes longer. */
const quickIntervalMs = 100;

/** How long a sealed node behind a proxy gets to exit, before it no longer counts as possibly shutting down. */
const exitWaitMs = 10_000;

/** Polls one node over a connection of its own, and tells a restart from a seal. */
export class NodeWatcher {
  readonly #node: VaultClient;
  readonly #clock: Clock;
  readonly #evidence = new RestartEvidence();
  readonly #connectionWatch: ConnectionWatch = {
    responded: connection => this.#evidence.responded(connection),
    closed: cause => {
      this.#evidence.closed(cause);
      this.#pollNow.abort();
    },
  };
  /** Aborted when the next poll should not wait for the interval. */
  #pollNow = new AbortController();
  #polledMs = 0;
  /** True from an unsealed state until a sealed process has shown that it is not shutting down. */
  #mayBeShuttingDown = false;
  #sealedSinceMs: number | undefined;

  constructor(node: VaultClient, clock: Clock = node.clock) {
    this.#node = node;
    this.#clock = clock;
  }

  /** Polls the node. If the signal is aborted, the result is meaningless. */
  async poll(signal: AbortSignal | undefined): Promise<Observation> {
    const clock = this.#clock;
    const evidence = this.#evidence;
    this.#pollNow = new AbortController();
    this.#polledMs = clock.monotonicMs();
    const poll = await pollNode(this.#node, { signal, connectionWatch: this.#connectionWatch });
    const wasDown = evidence.record(poll, this.#polledMs, clock.monotonicMs());
    // A timeout closes the connection, and a restart leaves no trace until there is a new one.
    if (evidence.needsConfirmation || poll.outcome === 'unresponsive') this.#pollNow.abort();
    let state: Observation['state'] = wasDown ? 'down' : 'unknown';
    if (poll.outcome === 'unsealed') {
      state = 'unsealed';
      this.#recordUnsealed();
    } else if (poll.outcome === 'sealed') state = await this.#confirmSealed(signal);
    const { status, error } = poll;
    return { state, wasDown: wasDown || state === 'down', continuity: evidence.continuity, status, error };
  }

  /** Call this after unsealing the node, so that a seal before the next poll is not taken for a restart. */
  markUnsealed(): void {
    this.#recordUnsealed();
    // Unsealing took time. After a full interval more, a restart's close would pass for an idle timeout.
    this.#pollNow.abort();
  }

  #recordUnsealed(): void {
    this.#evidence.unsealed();
    this.#mayBeShuttingDown = true;
    this.#sealedSinceMs = undefined;
  }

  /**
   * Waits for `intervalMs`, or until the signal is aborted. A closed connection shortens the wait, so that the
   * next poll finds a restarting node down, or opens a new connection to a running one.
   */
  async untilNextPoll(intervalMs: number, signal: AbortSignal): Promise<void> {
    const wakeUp = eitherSignal(this.#pollNow.signal, signal);
    const isComplete = await this.#sleep(intervalMs, wakeUp.signal).finally(wakeUp.unsubscribe);
    if (isComplete) return;
    // Without this minimum, a peer that closes every connection would be polled in a busy loop.
    const leftMs = this.#polledMs + Math.min(intervalMs, quickIntervalMs) - this.#clock.monotonicMs();
    if (leftMs > 0) await this.#sleep(leftMs, signal);
  }

  async #confirmSealed(signal: AbortSignal | undefined): Promise<Observation['state']> {
    if (!this.#mayBeShuttingDown) return 'sealed';
    const clock = this.#clock;
    this.#sealedSinceMs ??= clock.monotonicMs();
    const shuttingDown = await isShuttingDown(this.#node, signal);
    if (shuttingDown === 'yes') return 'down';
    // A proxy that retries can deliver the check to the next process, but the old one has then closed its
    // connection.
    const isInDoubt = shuttingDown === 'maybe' || this.#evidence.hasLostConnection;
    if (isInDoubt && clock.monotonicMs() - this.#sealedSinceMs < exitWaitMs) {
      this.#pollNow.abort();
      return 'unknown';
    }
    this.#mayBeShuttingDown = false;
    return 'sealed';
  }

  /** Returns false if the signal has ended the wait. */
  async #sleep(delayMs: number, signal: AbortSignal): Promise<boolean> {
    try {
      await sleep(this.#clock, delayMs, { signal });
      return true;
    } catch (error) {
      if (isVaultError(error, 'ABORTED')) return false;
      throw error;
    }
  }
}

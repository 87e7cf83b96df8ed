import type { Clock } from '../../core/clock.ts';

/**
 * The `X-Vault-Index` of Vault Enterprise: base64 of `v1:cluster:local:replicated:hmac`. It is sent back
 * unchanged.
 */
interface State {
  readonly header: string;
  readonly cluster: string;
  readonly local: bigint;
  readonly replicated: bigint;
  readonly atMs: number;
}

/**
 * This is far longer than a standby lags. The index must expire, because after a restore no node may ever
 * reach it, and each would respond with 412.
 */
const indexTtlMs = 60_000;

/**
 * Tracks the latest write to Vault Enterprise. A performance standby that receives its index responds with
 * 412 until it has applied the write.
 */
export class EnterpriseIndex {
  readonly #clock: Clock;
  /** The latest state, by the node that responded to the write. */
  readonly #states = new Map<string, State>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Remembers the index of a write, unless a later one is known. */
  recordWrite(origin: string, header: string): void {
    const state = parseState(header, this.#clock.monotonicMs());
    if (state !== undefined) this.#states.set(origin, later(this.#newest([origin]), state));
  }

  /** Returns the header that asks for all writes that went through these nodes. */
  headers(origins: readonly string[]): Readonly<Record<string, string>> | undefined {
    const state = this.#newest(origins);
    return state && { 'X-Vault-Index': state.header };
  }

  #newest(origins: readonly string[]): State | undefined {
    let newest: State | undefined;
    for (const [origin, state] of this.#states) {
      if (this.#clock.monotonicMs() - state.atMs > indexTtlMs) this.#states.delete(origin);
      else if (origins.includes(origin)) newest = later(newest, state);
    }
    return newest;
  }
}

function later(one: State | undefined, other: State): State {
  const includesOther =
    one?.cluster === other.cluster && one.local >= other.local && one.replicated >= other.replicated;
  return includesOther ? one : other;
}

function parseState(header: string, atMs: number): State | undefined {
  try {
    const [format, cluster = '', local = '', replicated = ''] = atob(header).split(':');
    return format === 'v1'
      ? { header, cluster, local: BigInt(local), replicated: BigInt(replicated), atMs }
      : undefined;
  } catch {
    return undefined;
  }
}

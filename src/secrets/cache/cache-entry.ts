import type { Clock } from '../../core/clock.ts';
import { parseJson, stringifyJson } from '../../core/json.ts';
import type { ApprovalPendingError } from '../../http/errors/approval-pending.ts';
import type { Kv2VersionInfo, SecretData } from '../routes.ts';
import type { CachedSecret } from './cached-secret.ts';

export type CacheKeeping = 'objects' | 'bytes';

const encoder: TextEncoder = new TextEncoder();
const decoder: TextDecoder = new TextDecoder();

/** One secret in a cache. Its age counts from before its request was sent. */
export class CacheEntry {
  /** Whether it was read since the last eviction scan. */
  used = false;
  /** Set instead of a secret if the read needs control group approval. */
  pending: ApprovalPendingError | undefined;
  readonly names: { readonly mount: string; readonly path: string };
  readonly #keep: CacheKeeping;
  readonly #monotonicMs: number;
  readonly #wallMs: number;
  #data: SecretData | undefined;
  #bytes: Uint8Array | undefined;
  #metadata: Kv2VersionInfo | undefined;

  constructor(clock: Clock, keep: CacheKeeping, { mount, path }: CacheEntry['names']) {
    this.names = { mount, path };
    this.#keep = keep;
    this.#monotonicMs = clock.monotonicMs();
    this.#wallMs = clock.nowMs();
  }

  fill(data: SecretData, metadata: Kv2VersionInfo | undefined): void {
    this.#metadata = freezeDeep(metadata);
    if (this.#keep === 'bytes') this.#bytes = encoder.encode(stringifyJson(data));
    else this.#data = freezeDeep(data);
  }

  /** Uses whichever clock advanced more, because the monotonic clock stops while the machine is suspended. */
  ageMs(clock: Clock): number {
    return Math.max(clock.monotonicMs() - this.#monotonicMs, clock.nowMs() - this.#wallMs);
  }

  read<Data>(from: CachedSecret['from'], ageMs: number): CachedSecret<Data> {
    const data = this.#bytes === undefined ? this.#data : parseJson(decoder.decode(this.#bytes));
    return { data: data as Data, metadata: this.#metadata, from, ageMs };
  }

  wipe(): void {
    this.#bytes?.fill(0);
    this.#data = undefined;
    this.pending = undefined;
  }
}

/** All readers share the object, so none may change it. */
function freezeDeep<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return value;
  for (const item of Object.values(value)) freezeDeep(item);
  return Object.freeze(value);
}

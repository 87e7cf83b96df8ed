import { stringifyJson } from '../../core/json.ts';
import type { AnyKvSecret } from '../kv/any-kv.ts';
import type { Kv2VersionInfo } from '../routes.ts';

/** The state of a secret; `undefined` if it is missing or deleted. */
export type SecretState = AnyKvSecret | undefined;

export type Version = Pick<Kv2VersionInfo, 'version' | 'created_time'>;

/**
 * How a state relates to the last one that was reported. An `unordered` one may be a change or stale data: a
 * deletion, or a state that was reported before and is not older, as after an undelete or in KV v1.
 */
export type Order = 'same' | 'newer' | 'older' | 'unordered';

const maxKeys = 100;

/** Remembers enough of the states that a watch has reported to tell whether another state comes after them. */
export class SecretHistory {
  last: SecretState;
  /** Identifies the version of `last`; `undefined` while there is none, and in KV v1. */
  stamp: string | undefined;
  /** The data of `last` as JSON. It can be compared as text, because servers sort the fields. */
  #json: string | undefined;
  /** The last version that is known to have existed. It outlasts a deletion. */
  #version: Version | undefined;
  /** Identifies the states that were reported, without keeping replaced secrets in memory. */
  #keys: readonly string[] = [];
  readonly #ignoredField: () => string | undefined;

  constructor(ignoredField: () => string | undefined = () => undefined) {
    this.#ignoredField = ignoredField;
  }

  /** An upgrade of the engine to KV v2 is not a change. */
  orderOf(state: SecretState): Order {
    const json = this.#jsonOf(state);
    const stamp = state?.metadata && stampOf(state.metadata);
    if (json === this.#json && (this.stamp === undefined || stamp === this.stamp)) return 'same';
    if (state === undefined) return 'unordered';
    const version = this.#version;
    if (state.metadata && version && isOlder(state.metadata, version)) return 'older';
    const wasDeleted = this.last === undefined && version !== undefined && stamp === stampOf(version);
    return wasDeleted || this.#keys.includes(this.keyOf(state)) ? 'unordered' : 'newer';
  }

  /**
   * Records a state, and returns whether it is a change.
   *
   * @param deleted - The current version of a deleted secret, if the metadata has shown it.
   */
  record(state: SecretState, deleted?: Version): boolean {
    const isChange = this.orderOf(state) !== 'same';
    if (isChange && state !== undefined) this.#keys = [this.keyOf(state), ...this.#keys].slice(0, maxKeys);
    if (state !== undefined) this.#version = state.metadata;
    else if (deleted && !(this.#version && isOlder(deleted, this.#version))) this.#version = deleted;
    this.last = state;
    this.#json = this.#jsonOf(state);
    this.stamp = state?.metadata && stampOf(state.metadata);
    return isChange;
  }

  /** Returns a text that differs for different states. */
  keyOf(state: SecretState): string {
    return state?.metadata ? stampOf(state.metadata) : `${checksumOf(this.#jsonOf(state) ?? '')}`;
  }

  #jsonOf(state: SecretState): string | undefined {
    const ignored = this.#ignoredField();
    return state && stringifyJson(ignored ? { ...state.data, [ignored]: 0 } : state.data);
  }
}

/**
 * Identifies a version. Its number alone is reused after a restore, or if the secret is removed and written
 * again.
 */
export function stampOf({ version, created_time }: Version): string {
  return `${version} ${created_time}`;
}

/** The creation time decides, because version numbers start again when a secret is removed. */
function isOlder(one: Version, other: Version): boolean {
  return (Date.parse(one.created_time) - Date.parse(other.created_time) || one.version - other.version) < 0;
}

/** FNV-1a. A collision only causes a value to be confirmed before it is reported. */
function checksumOf(json: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < json.length; at++) hash = Math.imul(hash ^ json.charCodeAt(at), 0x0100_0193);
  return hash;
}

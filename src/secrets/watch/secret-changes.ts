import type { Clock } from '../../core/clock.ts';
import { isVaultError } from '../../core/errors.ts';
import { isBlocked } from '../../http/ignore-failure.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { AnyKv } from '../kv/any-kv.ts';
import { kvVersion } from '../kv/kv-version.ts';
import { Kv2 } from '../kv/kv2.ts';
import { longestLagMs } from '../leader-reader.ts';
import { unlessMissing } from '../unless-missing.ts';
import { findReadSource } from './read-source.ts';
import { SecretHistory, type SecretState, stampOf, type Version } from './secret-history.ts';
import type { SecretReader } from './secret-reader.ts';

interface Watched {
  readonly vault: Requester;
  readonly clock: Clock;
  readonly mount: string;
  readonly path: string;
  readonly call: CallOptions;
  /** Skips the metadata, which is only worth reading for repeated polls. */
  readonly dataOnly?: boolean;
  /** For a mount that may not be KV. */
  readonly reader?: SecretReader;
}

/** What the metadata says about the versions. */
interface Versions {
  /** `undefined` if the secret has no version. */
  readonly current: Version | undefined;
  readonly isLive: boolean;
  readonly oldest: number;
  /** When the secret itself was created. */
  readonly created: string | undefined;
}

/** The result of one poll. */
interface Poll {
  readonly state: SecretState;
  readonly versions: Versions | undefined;
}

/** How many versions a watch looks back while the metadata cannot tell it which ones still exist. */
const maxVersionsWithoutMetadata = 100;

/** Remembers the last state of one secret, and finds the states that came after it. */
export class SecretChanges {
  readonly #watched: Watched;
  readonly #kv2: Kv2;
  readonly #history: SecretHistory;
  /** A state that may be stale, and since when every poll has returned it. */
  #unconfirmed: { readonly key: string; readonly sinceMs: number } | undefined;
  #created: string | undefined;
  #hasReadMetadata = false;
  #metadataDenied = false;
  /** The highest version that does not have to be reported any more. */
  #floor = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
    this.#kv2 = new Kv2(watched.vault, watched.mount);
    this.#history = new SecretHistory(watched.reader?.clockField);
  }

  get last(): SecretState {
    return this.#history.last;
  }

  /** Returns the present state, from memory if the metadata shows no change. */
  async newest(): Promise<SecretState> {
    await this.next(true).next();
    return this.#history.last;
  }

  /**
   * Yields each new state, oldest first; `undefined` for a deletion. After a failure, the next call
   * continues.
   */
  async *next(latestOnly: boolean): AsyncGenerator<SecretState> {
    const { path, call } = this.#watched;
    const history = this.#history;
    const poll = await this.#confirm(await this.#poll());
    if (poll === undefined) return;
    const { state, versions } = poll;
    if (history.orderOf(state) === 'same' && state !== undefined) {
      this.#created ??= versions?.created;
    } else if (versions !== undefined) {
      // A secret that was removed and written again counts from 1.
      if (versions.created !== (this.#created ?? versions.created)) this.#floor = 0;
      this.#created = versions.created;
    }
    const top = state?.metadata?.version ?? versions?.current?.version ?? this.#floor;
    const oldest = versions?.oldest ?? (this.#hasReadMetadata ? top - maxVersionsWithoutMetadata : top);
    for (let version = latestOnly ? top : Math.max(this.#floor + 1, oldest); version < top; version++) {
      const between = await unlessMissing(this.#kv2.get(path, { ...call, version }));
      this.#floor = version;
      if (between === undefined || history.orderOf(between) !== 'newer') continue;
      history.record(between);
      yield between;
    }
    this.#floor = top;
    if (history.record(state, versions?.current)) yield state;
  }

  async #poll(): Promise<Poll> {
    const { vault, mount, path, call, reader } = this.#watched;
    const history = this.#history;
    const skipsMetadata = this.#metadataDenied;
    let versions = skipsMetadata ? undefined : await this.#readVersions();
    // A version with a deletion time is always read: only the server's clock knows whether that time has
    // come.
    if (typeof versions === 'object' && versions.isLive && versions.current) {
      if (stampOf(versions.current) === history.stamp) return { state: history.last, versions };
    }
    const state = await unlessMissing(reader?.read() ?? new AnyKv(vault, mount).get(path, call));
    // A denial may have been temporary, so the metadata is tried again after each change.
    if (skipsMetadata && history.orderOf(state) !== 'same') versions = await this.#readVersions();
    // This is set only after the data was read, so that a token that is denied everything for a while does
    // not turn off the cheap metadata polls.
    if (versions !== undefined) this.#metadataDenied = versions === 'denied';
    return { state, versions: versions === 'denied' ? undefined : versions };
  }

  /**
   * Returns a poll that may be reported, or `undefined` while this one may come from a stale standby. A restore
   * looks the same, so the state must come from the active node, or last longer than a standby usually lags.
   */
  async #confirm(poll: Poll): Promise<Poll | undefined> {
    const { vault, clock, call } = this.#watched;
    const order = this.#history.orderOf(poll.state);
    const key = this.#history.keyOf(poll.state);
    const nowMs = clock.monotonicMs();
    const sinceMs = this.#unconfirmed?.key === key ? this.#unconfirmed.sinceMs : nowMs;
    this.#unconfirmed = undefined;
    if (order === 'same' || order === 'newer' || nowMs - sinceMs >= longestLagMs) return poll;
    const source = await findReadSource(vault, call);
    // The first read may have been sent before the client could reach the active node.
    if (source === 'active') return await this.#poll();
    if (source === 'unknown' && order === 'unordered') return poll;
    this.#unconfirmed = { key, sinceMs };
    return undefined;
  }

  async #readVersions(): Promise<Versions | 'denied' | undefined> {
    const { vault, mount, path, call, dataOnly } = this.#watched;
    if (dataOnly || (await kvVersion(vault, mount, call)) !== 2) return undefined;
    try {
      const metadata = await unlessMissing(this.#kv2.readMetadata(path, call));
      this.#hasReadMetadata = true;
      const { current_version: version = 0, versions = {}, created_time: created } = metadata ?? {};
      const newest = versions[version];
      return {
        current: newest && { version, created_time: newest.created_time },
        isLive: newest?.deletion_time === '' && !newest.destroyed,
        oldest: metadata?.oldest_version ?? 0,
        created,
      };
    } catch (error) {
      if (isVaultError(error, 'PERMISSION_DENIED')) return 'denied';
      // A gateway may block the path only for a moment, so the next poll tries again.
      if (isBlocked(error)) return undefined;
      throw error;
    }
  }
}

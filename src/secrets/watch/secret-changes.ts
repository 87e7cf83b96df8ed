import { isVaultError } from '../../core/errors.ts';
import { stringifyJson } from '../../core/json.ts';
import { isBlocked } from '../../http/errors/intermediary.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { AnyKv, type AnyKvSecret } from '../kv/any-kv.ts';
import { kvVersion } from '../kv/kv-version.ts';
import { Kv2 } from '../kv/kv2.ts';
import type { Kv2VersionInfo } from '../routes.ts';
import { unlessMissing } from '../unless-missing.ts';

interface Watched {
  readonly vault: Requester;
  readonly mount: string;
  readonly path: string;
  readonly call: CallOptions;
  /** Skips the metadata, which is only worth reading for repeated polls. */
  readonly dataOnly?: boolean;
}

/** What the metadata says about the versions. */
interface Versions {
  readonly current: number;
  readonly oldest: number;
  readonly stamp: string | undefined;
}

/** Remembers the last state of one secret, and finds the states that came after it. */
export class SecretChanges {
  readonly #watched: Watched;
  readonly #kv2: Kv2;
  /** Identifies the last version that was reported; `undefined` while there is none, and in version 1. */
  #stamp: string | undefined;
  /** The data of that version as JSON. It can be compared as text, because servers sort the fields. */
  #json: string | undefined;
  #newest: AnyKvSecret | undefined;
  #created: string | undefined;
  #metadataDenied = false;
  /** The highest version that does not have to be reported any more. */
  #floor = 0;

  constructor(watched: Watched) {
    this.#watched = watched;
    this.#kv2 = new Kv2(watched.vault, watched.mount);
  }

  /** Returns the present state, from memory if the metadata shows no change. */
  async newest(): Promise<AnyKvSecret | undefined> {
    await this.next(true).next();
    return this.#newest;
  }

  /**
   * Yields each new state, oldest first; `undefined` for a deletion. After a failure, the next call
   * continues.
   */
  async *next(latestOnly: boolean): AsyncGenerator<AnyKvSecret | undefined> {
    const { vault, mount, path, call } = this.#watched;
    const versions = await this.#readVersions();
    const known = typeof versions === 'object' ? versions : undefined;
    // A version with a deletion time is always read: only the server's clock knows whether that time has
    // come.
    if (known?.stamp !== undefined && known.stamp === this.#stamp) return;
    const newest = await unlessMissing(new AnyKv(vault, mount).get(path, call));
    // This is set only after the data was read, so that a token that is denied everything for a while does
    // not turn off the cheap metadata polls.
    if (versions === 'denied') this.#metadataDenied = true;
    const top = newest?.metadata?.version ?? known?.current ?? this.#floor;
    const first = latestOnly || known === undefined ? top : Math.max(this.#floor + 1, known.oldest);
    for (let version = first; version < top; version++) {
      const between = await unlessMissing(this.#kv2.get(path, { ...call, version }));
      this.#floor = version;
      if (between !== undefined && this.#accept(between)) yield between;
    }
    this.#floor = top;
    if (this.#accept(newest)) yield newest;
  }

  async #readVersions(): Promise<Versions | 'denied' | undefined> {
    const { vault, mount, path, call, dataOnly } = this.#watched;
    if (dataOnly || this.#metadataDenied || (await kvVersion(vault, mount, call)) !== 2) return undefined;
    try {
      const metadata = await unlessMissing(this.#kv2.readMetadata(path, call));
      const { current_version: current = 0, versions = {}, created_time: created } = metadata ?? {};
      // A secret that was removed and written again counts from 1.
      if (created !== (this.#created ?? created)) this.#floor = 0;
      this.#created = created;
      const newest = versions[current];
      const isLive = newest?.deletion_time === '' && !newest.destroyed;
      return {
        current,
        oldest: metadata?.oldest_version ?? 0,
        stamp: isLive ? stampOf({ ...newest, version: current }) : undefined,
      };
    } catch (error) {
      if (isVaultError(error, 'PERMISSION_DENIED')) return 'denied';
      // A gateway may block the path only for a moment, so the next poll tries again.
      if (isBlocked(error)) return undefined;
      throw error;
    }
  }

  /** Records a state, and returns whether it is a change. An upgrade of the engine to KV v2 is not one. */
  #accept(secret: AnyKvSecret | undefined): boolean {
    const json = secret && stringifyJson(secret.data);
    const stamp = secret?.metadata && stampOf(secret.metadata);
    const changed = json !== this.#json || (this.#stamp !== undefined && stamp !== this.#stamp);
    this.#newest = secret;
    this.#json = json;
    this.#stamp = stamp;
    return changed;
  }
}

/**
 * Identifies a version. Its number alone is reused after a restore, or if the secret is removed and written
 * again.
 */
function stampOf({ version, created_time }: Kv2VersionInfo): string {
  return `${version} ${created_time}`;
}

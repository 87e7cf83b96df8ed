import { Secret } from '../../core/secret.ts';
import { ReusableShares } from '../../seal/shares/reusable-shares.ts';
import type { KeyShare, ShareSource } from '../../seal/shares/share-source.ts';
import type { ClusterKeys } from '../../seal/stores/key-store.ts';
import type { InitResult } from '../../sys/routes.ts';
import type { BootstrapPlan } from './bootstrap-plan.ts';
import type { BootstrapOptions } from './bootstrap-run.ts';

/** The keys that a bootstrap works with: passed by the caller, read from the key store, or just generated. */
export class KnownKeys {
  /** The root token, or another one that the caller gave. */
  readonly token: string | Secret | undefined;
  readonly #given: ShareSource | undefined;
  readonly stored: ClusterKeys | undefined;
  readonly #openShares: BootstrapPlan['openShares'];
  #shared: ReusableShares | undefined;
  #shares: Promise<ShareSource | undefined> | undefined;

  constructor(
    stored: ClusterKeys | undefined,
    openShares: BootstrapPlan['openShares'],
    given: Pick<BootstrapOptions, 'shares' | 'token'> = {},
  ) {
    this.#given = areGiven(given.shares) ? given.shares : undefined;
    this.stored = stored;
    this.#openShares = openShares;
    const token = given.token === '' ? undefined : given.token;
    this.token = token ?? (stored?.root_token ? new Secret(stored.root_token) : undefined);
  }

  /**
   * True if no key or token is known, as for a caller who meant to initialize the cluster and lost the race.
   */
  get none(): boolean {
    return this.token === undefined && this.#given === undefined && this.stored === undefined;
  }

  get hasGivenShares(): boolean {
    return this.#given !== undefined;
  }

  /** True when the shares come from the key store. */
  get areStored(): boolean {
    return this.#given === undefined && this.stored !== undefined;
  }

  /**
   * Returns the key shares, or `undefined` if there are none. The holders are prompted only once, on first
   * use.
   */
  shares(): Promise<ShareSource | undefined> {
    this.#shares ??= this.#read();
    return this.#shares;
  }

  /** Closes the source of the shares, and forgets them. */
  async close(): Promise<void> {
    await this.#shared?.close();
  }

  async #read(): Promise<ShareSource | undefined> {
    const shares = this.#given ?? (await this.#openStored());
    if (shares === undefined || Array.isArray(shares)) return shares;
    this.#shared = new ReusableShares(shares as AsyncIterable<KeyShare>);
    return this.#shared;
  }

  async #openStored(): Promise<ShareSource | undefined> {
    if (this.stored === undefined) return undefined;
    if (this.#openShares !== undefined) return await this.#openShares(this.stored as InitResult);
    return this.stored.keys?.map(key => new Secret(key));
  }
}

/**
 * Returns whether any shares were passed. An empty array counts as none, because scripts pass whatever they
 * have.
 */
export function areGiven(shares: ShareSource | undefined): boolean {
  return shares !== undefined && !(Array.isArray(shares) && shares.length === 0);
}

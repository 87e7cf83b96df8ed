import type { FakeSeal } from '../cluster/kms.ts';
import type { DeclaredAudit, Diagnostics, StorageType, Timing } from '../cluster/world.ts';
import type { FakeFlavor, Flavor } from '../wire/flavor.ts';

/** Options of both `createFakeVault` and `createFakeCluster`. */
export interface FakeOptions<F extends FakeFlavor = Flavor> {
  /** The server to imitate. Default `openbao-2.7`. */
  readonly flavor?: F;
  /** The source of everything random: the same seed gives the same ids and keys. Default: a new one each time. */
  readonly seed?: number | string;
  /** Returns the time in milliseconds since 1970. Default `Date.now`, so that fake timers work. */
  readonly now?: () => number;
  /**
   * What happens to a request for something the fake does not support. Default `throw`: the call rejects with
   * `UNSUPPORTED_BY_FAKE`.
   */
  readonly unsupported?: 'throw' | 'respond-501';
  /** OpenBao: audit devices in the server's configuration. */
  readonly audit?: readonly DeclaredAudit[];
  /** OpenBao: `unsafe_allow_api_audit_creation`. */
  readonly unsafeAllowApiAudit?: boolean;
  /**
   * `ui = true`: paths outside `/v1/` lead to the web interface, which the fake does not support. Default: true in
   * dev mode.
   */
  readonly ui?: boolean;
  /** Diagnostic endpoints that the configuration enables. Default: all in dev mode, otherwise none. */
  readonly diagnostics?: Partial<Diagnostics>;
  /** `default_lease_ttl` and `max_lease_ttl` of the configuration: seconds, or a string such as `1h`. Default 768h. */
  readonly defaultLeaseTtl?: number | string;
  readonly maxLeaseTtl?: number | string;
  /** OpenBao: `disable_standby_reads`. */
  readonly disableStandbyReads?: boolean;
  /**
   * Makes things go wrong at random, the same for the same seed: lost connections and answers, slow answers, failing
   * audit devices, elections without a winner. Each kind affects one fake in four. `faults.clear()` ends it.
   */
  readonly buggify?: boolean;
  /** How long elections, promotions, restores and others take. Default: as on real servers. */
  readonly timing?: Partial<Timing>;
}

export interface FakeVaultOptions<F extends FakeFlavor = Flavor> extends FakeOptions<F> {
  /** `dev`: unsealed, with KV 2 at `secret/`. `sealed`: initialized and sealed. Default `dev`. */
  readonly state?: 'dev' | 'uninitialized' | 'sealed';
  /** The root token of a `dev` server, for example `root`. Default: a generated one. */
  readonly rootToken?: string;
  /** Default 1 share for `dev`, otherwise 5 with threshold 3. */
  readonly shares?: number;
  readonly threshold?: number;
  /** Default `inmem`: no raft, no standbys. */
  readonly storage?: StorageType;
  /** The raft `node_id`. Default `node1`. */
  readonly nodeId?: string;
  /** Default `http://127.0.0.1:8200`. Nothing listens there until `listen` is called. */
  readonly url?: string;
}

export interface FakeClusterOptions<F extends FakeFlavor = Flavor> extends FakeOptions<F> {
  /** How many nodes to create, all uninitialized. Default 3. */
  readonly nodes?: number;
  /** The port of the first node on 127.0.0.1. Each further node has the tenth port after it. Default 8200. No port is opened. */
  readonly basePort?: number;
  /** The seal of all nodes. With any type but `shamir` they unseal themselves, and the shares are recovery shares. */
  readonly seal?: FakeSeal;
}

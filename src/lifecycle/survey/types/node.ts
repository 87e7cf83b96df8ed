import type { Seen, SeenList } from '../seen.ts';

/** The settings that can differ between the nodes of a cluster. */
export interface NodeSettings {
  readonly config: Seen<SurveyedConfig>;
  /** Whether dev mode has enabled `sys/raw`, which the configuration does not show. */
  readonly devRawStorage: Seen<boolean>;
  readonly host: Seen<SurveyedHost>;
  /** The current levels of the node's loggers. */
  readonly logLevels: Seen<readonly string[]>;
  /** For each rekey and root token generation endpoint, whether an attempt is in progress. */
  readonly ceremonies: SeenList<boolean>;
  /** For each endpoint that should require a token, whether it accepts unauthenticated requests. */
  readonly withoutToken: SeenList<boolean>;
}

/** The host that a node runs on. */
export interface SurveyedHost {
  readonly swapBytes: number;
  /** The host's file systems, except read-only images, which are always full. */
  readonly disks: readonly {
    readonly path: string;
    readonly usedBytes: number;
    readonly freeBytes: number;
  }[];
}

/** The parts of a node's configuration that the checks need. */
export interface SurveyedConfig {
  readonly apiAddress: string;
  readonly clusterAddress: string;
  /** The top-level options that are `true`, such as `raw_storage_endpoint`. */
  readonly enabled: readonly string[];
  /** The `default_lease_ttl`. For this and `maxLeaseSeconds`, 0 means the server's default of 768 hours. */
  readonly defaultLeaseSeconds: number;
  readonly maxLeaseSeconds: number;
  readonly seals: readonly { readonly type: string; readonly disabled: boolean }[];
  readonly listeners: readonly SurveyedListener[];
  readonly hasTelemetry: boolean;
  /** The path of the raft storage. Only Vault reports it. */
  readonly storagePath: string | undefined;
}

/**
 * The parts of a listener's configuration that the checks need. The rest is dropped, because the server
 * returns the raw configuration, which can contain secrets.
 */
export interface SurveyedListener {
  readonly type: string;
  readonly address: string;
  /** The listener's `tls_disable`, `disable_unauthed_*` and `unauthenticated_*` options, if they are set. */
  readonly switches: Readonly<Record<string, boolean>>;
  readonly tlsMinVersion: string | undefined;
  readonly cipherSuites: readonly string[];
  /**
   * The networks that are trusted to report a client's address, through `X-Forwarded-For` or the PROXY
   * protocol.
   */
  readonly trustedProxies: readonly string[];
  /**
   * True if the listener overrides the server's `Strict-Transport-Security` header with one that has no
   * positive `max-age`.
   */
  readonly turnsOffHsts: boolean;
}

/** The TLS certificate that a node presents to new connections. */
export interface NodeCertificate {
  readonly subject: string;
  readonly issuer: string;
  /** The DNS names and IP addresses in the subject alternative names. */
  readonly names: readonly string[];
  /** When the certificate expires, in ISO 8601. */
  readonly notAfter: string;
  /** The SHA-256 fingerprint, in the format of `openssl x509 -fingerprint -sha256`. */
  readonly fingerprint: string;
}

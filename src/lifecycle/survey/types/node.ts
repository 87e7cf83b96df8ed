import type { Seen, SeenList } from '../seen.ts';

/** What can differ from node to node. */
export interface NodeSettings {
  readonly config: Seen<SurveyedConfig>;
  /** Whether dev mode has turned on `sys/raw`. The configuration does not show that. */
  readonly devRawStorage: Seen<boolean>;
  readonly host: Seen<SurveyedHost>;
  /** The levels that its loggers have now. */
  readonly logLevels: Seen<readonly string[]>;
  /** For each way to make key shares or a root token: whether an attempt is in progress. */
  readonly ceremonies: SeenList<boolean>;
  /** For each endpoint that should need a token: whether it answers without one. */
  readonly withoutToken: SeenList<boolean>;
}

/** The machine of a node. */
export interface SurveyedHost {
  readonly swapBytes: number;
  /** Its file systems, without images that are always full. */
  readonly disks: readonly {
    readonly path: string;
    readonly usedBytes: number;
    readonly freeBytes: number;
  }[];
}

/** The configuration file of a node, as far as the checks need it. */
export interface SurveyedConfig {
  readonly apiAddress: string;
  readonly clusterAddress: string;
  /** The top-level options that are `true`, such as `raw_storage_endpoint`. */
  readonly enabled: readonly string[];
  /** 0 is the server's default of 768 hours. */
  readonly defaultLeaseSeconds: number;
  readonly maxLeaseSeconds: number;
  readonly seals: readonly { readonly type: string; readonly disabled: boolean }[];
  readonly listeners: readonly SurveyedListener[];
  readonly hasTelemetry: boolean;
  /** Only Vault tells it. */
  readonly storagePath: string | undefined;
}

/** A listener, as far as the checks need it. The server sends its raw configuration, which can hold secrets. */
export interface SurveyedListener {
  readonly type: string;
  readonly address: string;
  /** Its `tls_disable`, `disable_unauthed_*` and `unauthenticated_*` switches, where they are set. */
  readonly switches: Readonly<Record<string, boolean>>;
  readonly tlsMinVersion: string | undefined;
  readonly cipherSuites: readonly string[];
  /** The networks that may name a client's address, by `X-Forwarded-For` or the PROXY protocol. */
  readonly trustedProxies: readonly string[];
  /** True if it replaces the server's own `Strict-Transport-Security` header by one without a lifetime. */
  readonly turnsOffHsts: boolean;
}

/** The certificate that a node shows to a new connection. */
export interface NodeCertificate {
  readonly subject: string;
  readonly issuer: string;
  /** Its DNS names and IP addresses. */
  readonly names: readonly string[];
  /** In ISO 8601. */
  readonly notAfter: string;
  /** SHA-256, as `openssl x509 -fingerprint -sha256` prints it. */
  readonly fingerprint: string;
}

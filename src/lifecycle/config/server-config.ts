import type { Duration } from '../../core/duration.ts';
import type { SealConfig } from './seal-config.ts';

/** The name and the addresses of one node. */
export interface ConfiguredNode {
  /** Its `node_id`. It must never change. */
  readonly id: string;
  /** Where clients and joining nodes reach it, such as `https://vault-1.example:8200`. Not a load balancer. */
  readonly apiAddress: string;
  /** Where the other nodes reach it for raft. Default: the host of `apiAddress`, one port higher. */
  readonly clusterAddress?: string | undefined;
}

/**
 * The settings from which a node's configuration file is rendered. Paths refer to the server's file system.
 */
export interface ServerConfig {
  readonly product: 'openbao' | 'vault';
  /** Which of `nodes` this file is for. */
  readonly nodeId: string;
  /** All nodes of the cluster. */
  readonly nodes: readonly ConfiguredNode[];
  /** The directory for raft's data. Create it before the server starts. */
  readonly dataDir: string;
  readonly tls: {
    readonly certFile: string;
    readonly keyFile: string;
    /** The CA of the other nodes' certificates, if the system does not trust it. */
    readonly caFile?: string | undefined;
    /** Default `tls13`. */
    readonly minVersion?: 'tls12' | 'tls13' | undefined;
  };
  /** Host and port of the two listeners. Default: all interfaces, with the ports of the node's addresses. */
  readonly listen?: { readonly api?: string | undefined; readonly cluster?: string | undefined } | undefined;
  /**
   * The listener's `http_read_timeout`: how long a client may take to send a request, which limits the upload of a restore.
   * Default: the server's, 30 s.
   */
  readonly httpReadTimeout?: Duration | undefined;
  /** Default: Shamir. */
  readonly seal?: SealConfig | undefined;
  /** The old seal during a migration. Remove it when the migration is complete. */
  readonly previousSeal?: SealConfig | undefined;
  /**
   * Files for the audit log, or `stdout`. Two files on different disks are recommended. Required for OpenBao,
   * where `[]` means no audit log. Vault enables audit devices only through its API: use `audit` of
   * `bootstrapCluster`. The devices are named `file-1`, `file-2` and so on, and must be the same on every
   * node: a node with another path logs `post-unseal setup failed` and cannot become active. So never change
   * the path at a position: remove it in one rolling restart, and add the new path in another.
   */
  readonly auditFiles?: readonly string[] | undefined;
  /** Whether an uninitialized node joins the others by itself. Default `true`. */
  readonly retryJoin?: boolean | undefined;
  /**
   * Allows generating a root token with key shares alone, to regain access when nobody can log in. Set it on
   * every node, and remove it afterwards, because anyone who can reach the port can then start or cancel an
   * attempt. Default `false`.
   */
  readonly generateRootWithoutToken?: boolean | undefined;
  readonly clusterName?: string | undefined;
  /** Default `false`. */
  readonly ui?: boolean | undefined;
  /** Default `1h`. */
  readonly defaultLeaseTtl?: Duration | undefined;
  /** Default `720h`. A mount can be tuned to allow more. */
  readonly maxLeaseTtl?: Duration | undefined;
}

import type { KeyMark } from '../../../seal/key-generation/key-mark.ts';
import type { MountInfo } from '../../../sys/routes.ts';
import type { Seen, SeenList } from '../seen.ts';
import type {
  IssuedToken,
  SurveyedAppRole,
  SurveyedLoginRole,
  SurveyedMfa,
  SurveyedSecretId,
  SurveyedToken,
  SurveyedTokenRole,
} from './credentials.ts';

/**
 * The cluster-wide settings, including those of the root namespace. Surveys from older releases lack the
 * optional fields.
 */
export interface ClusterSettings extends NamespaceSettings {
  /** All other namespaces, with paths such as `shop/eu/`. */
  readonly namespaces?: SeenList<NamespaceSettings> | undefined;
  /** The token that the survey used. */
  readonly ownToken: Seen<SurveyedToken>;
  /** The system's lease TTLs, which apply to mounts that do not set their own. */
  readonly leaseTimes?: Seen<LeaseTimes> | undefined;
  /** For each rekey backup path, whether encrypted key shares are still stored there. */
  readonly shareBackups: SeenList<boolean>;
  /**
   * Identifies the current set of key shares. `generation` is missing if the token cannot read a snapshot.
   */
  readonly keyMark?: Seen<KeyMark> | undefined;
  /** When the current encryption key was installed, in ISO 8601. */
  readonly keyInstalledAt: Seen<string>;
  /** Whether automatic rotation of the encryption key is enabled. */
  readonly rotatesKey: Seen<boolean>;
  /** The interval of automatic key rotation, or 0 if none is set. */
  readonly keyRotationSeconds?: number | undefined;
  readonly corsOrigins: Seen<readonly string[]>;
  readonly rateLimits: Seen<readonly string[]>;
  /** The `path` of each rate limit quota. It is empty for a global quota. */
  readonly rateLimitPaths?: SeenList<string> | undefined;
  readonly irrevocableLeases: Seen<number>;
  /** Metrics from the leader's most recent 10-second interval. */
  readonly metrics: Seen<{ readonly auditFailures: number; readonly leases: number | undefined }>;
}

/** The settings of one namespace. Paths are relative to the namespace. */
export interface NamespaceSettings {
  readonly mounts: Seen<readonly SurveyedMount[]>;
  readonly authMethods: Seen<readonly SurveyedMount[]>;
  /** The text of each ACL policy. */
  readonly policies: SeenList<string>;
  /** Root tokens, and tokens that never expire or can be renewed forever. */
  readonly tokens: SeenList<SurveyedToken>;
  readonly issuedTokens?: SeenList<IssuedToken> | undefined;
  readonly tokenRoles: SeenList<SurveyedTokenRole>;
  readonly appRoles: SeenList<SurveyedAppRole>;
  readonly secretIds?: SeenList<SurveyedSecretId> | undefined;
  /** The roles of the Kubernetes, JWT, OIDC and certificate auth methods. */
  readonly loginRoles?: SeenList<SurveyedLoginRole> | undefined;
  readonly mfa: SeenList<SurveyedMfa>;
  /** For each transit key, the risky options that are enabled. */
  readonly transitKeys: SeenList<readonly string[]>;
  /** For each PKI role, the risky options that are enabled. */
  readonly pkiRoles: SeenList<readonly string[]>;
}

/** A secrets engine or an auth method. */
export interface SurveyedMount extends Pick<MountInfo, 'type' | 'accessor' | 'config'> {
  /** The mount path, such as `secret/` or `auth/approle/`. */
  readonly path: string;
  /** The mount's `version` option. */
  readonly version: string | undefined;
  /** True if the mount uses an external plugin instead of a built-in one. */
  readonly external?: boolean | undefined;
  /** Whether the mount responds to requests. It is false if the mount's plugin is missing or failing. */
  readonly answers?: Seen<boolean> | undefined;
}

/** The default and maximum lease TTLs, in seconds. */
export interface LeaseTimes {
  readonly default_lease_ttl: number;
  readonly max_lease_ttl: number;
}

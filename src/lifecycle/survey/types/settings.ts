import type { KeyMark } from '../../../seal/marks/key-mark.ts';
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

/** What is the same on all nodes, with what the root namespace has. Surveys of older versions lack the optional parts. */
export interface ClusterSettings extends NamespaceSettings {
  /** All other namespaces, by paths such as `shop/eu/`. */
  readonly namespaces?: SeenList<NamespaceSettings> | undefined;
  readonly ownToken: Seen<SurveyedToken>;
  /** What holds for a mount that sets no times of its own. */
  readonly leaseTimes?: Seen<LeaseTimes> | undefined;
  /** Whether encrypted key shares of a rekey are still in storage. */
  readonly shareBackups: SeenList<boolean>;
  /** The current key shares. It has no `generation` if the token may not read a snapshot. */
  readonly keyMark?: Seen<KeyMark> | undefined;
  readonly keyInstalledAt: Seen<string>;
  readonly rotatesKey: Seen<boolean>;
  /** The interval of that rotation. 0 if it has none. */
  readonly keyRotationSeconds?: number | undefined;
  readonly corsOrigins: Seen<readonly string[]>;
  readonly rateLimits: Seen<readonly string[]>;
  /** The `path` of each rate limit. It is empty for one that covers all requests. */
  readonly rateLimitPaths?: SeenList<string> | undefined;
  readonly irrevocableLeases: Seen<number>;
  /** From the leader's last interval of 10 seconds. */
  readonly metrics: Seen<{ readonly auditFailures: number; readonly leases: number | undefined }>;
}

/** What each namespace has for itself. Paths are relative to it. */
export interface NamespaceSettings {
  readonly mounts: Seen<readonly SurveyedMount[]>;
  readonly authMethods: Seen<readonly SurveyedMount[]>;
  /** The text of each ACL policy. */
  readonly policies: SeenList<string>;
  /** Root tokens, and tokens that need never end. */
  readonly tokens: SeenList<SurveyedToken>;
  readonly issuedTokens?: SeenList<IssuedToken> | undefined;
  readonly tokenRoles: SeenList<SurveyedTokenRole>;
  readonly appRoles: SeenList<SurveyedAppRole>;
  readonly secretIds?: SeenList<SurveyedSecretId> | undefined;
  /** The roles of Kubernetes, JWT, OIDC and certificate logins. */
  readonly loginRoles?: SeenList<SurveyedLoginRole> | undefined;
  readonly mfa: SeenList<SurveyedMfa>;
  /** For each transit key and PKI role: its risky options that are on. */
  readonly transitKeys: SeenList<readonly string[]>;
  readonly pkiRoles: SeenList<readonly string[]>;
}

/** A secrets engine or an auth method. */
export interface SurveyedMount extends Pick<MountInfo, 'type' | 'accessor' | 'config'> {
  /** Such as `secret/` or `auth/approle/`. */
  readonly path: string;
  /** Its option `version`. */
  readonly version: string | undefined;
  /** True if its plugin is a program of its own, and not built in. */
  readonly external?: boolean | undefined;
  /** False if it is listed, and its plugin is missing or fails. */
  readonly answers?: Seen<boolean> | undefined;
}

/** In seconds. */
export interface LeaseTimes {
  readonly default_lease_ttl: number;
  readonly max_lease_ttl: number;
}

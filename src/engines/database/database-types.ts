import type { Duration } from '../../core/duration.ts';
import type { Secret } from '../../core/secret.ts';

/**
 * The settings with which the server connects to a database. Fields that are not listed here go to the
 * plugin.
 */
export interface DatabaseConnectionInput {
  /** For example `postgresql-database-plugin`. Required for a new connection. */
  readonly plugin_name?: string;
  readonly plugin_version?: string;
  /**
   * The connection URL. Use the templates `{{username}}` and `{{password}}`, or the password cannot be
   * rotated.
   */
  readonly connection_url?: string | Secret;
  readonly username?: string | Secret;
  /** The password of the connection's user. Keep it secret. */
  readonly password?: string | Secret;
  /** The roles that may use this connection; `*` is a wildcard. Default: none. */
  readonly allowed_roles?: readonly string[];
  /** Whether the server connects before it stores the settings. Default true. */
  readonly verify_connection?: boolean;
  readonly root_rotation_statements?: readonly string[];
  /** The name of the password policy for all passwords of this connection. */
  readonly password_policy?: string;
  readonly username_template?: string;
  readonly [pluginField: string]: unknown;
}

/** A stored connection, without its password. */
export interface DatabaseConnection {
  readonly plugin_name: string;
  readonly plugin_version: string;
  /** The plugin's fields, such as `connection_url` and `username`. A password in the URL is `xxxxx`. */
  readonly connection_details: Readonly<Record<string, unknown>>;
  readonly allowed_roles: readonly string[];
  readonly root_credentials_rotate_statements: readonly string[];
  readonly password_policy: string;
  /** Vault only. */
  readonly verify_connection?: boolean;
}

/** A role that creates a database user for each lease. */
export interface DatabaseRole {
  /** The name of the connection. */
  readonly db_name: string;
  /** The statements that create a user. They may use `{{name}}`, `{{password}}` and `{{expiration}}`. */
  readonly creation_statements: readonly string[];
  /** The statements that drop a user. If empty, the plugin uses its defaults. */
  readonly revocation_statements: readonly string[];
  readonly renew_statements: readonly string[];
  readonly rollback_statements: readonly string[];
  /** The TTL in seconds, or 0 for that of the mount. */
  readonly default_ttl: number;
  readonly max_ttl: number;
  readonly credential_type: 'password' | 'rsa_private_key' | 'client_certificate';
  readonly credential_config?: Readonly<Record<string, unknown>>;
}

/** The fields to set. A new role needs `db_name`. */
export interface DatabaseRoleInput extends Partial<Omit<DatabaseRole, 'default_ttl' | 'max_ttl'>> {
  readonly default_ttl?: Duration;
  readonly max_ttl?: Duration;
}

/** The credentials of a role whose `credential_type` is `password`. */
export interface DatabaseCredentials {
  readonly username: string;
  /** The password of the user. Keep it secret. */
  readonly password: string;
}

/** When the password of a static role changes. */
export interface DatabaseRotation {
  /** The time of the last rotation, in RFC 3339 format. */
  readonly last_vault_rotation: string;
  /** The time between rotations in seconds. It is absent if there is a schedule. */
  readonly rotation_period?: number;
  readonly rotation_schedule?: string;
  readonly rotation_window?: number;
}

/** A role that rotates the password of an existing database user. */
export interface DatabaseStaticRole
  extends DatabaseRotation,
    Pick<DatabaseRole, 'db_name' | 'credential_type' | 'credential_config'> {
  readonly username: string;
  /** The statements that change the password. If empty, the plugin uses its defaults. */
  readonly rotation_statements: readonly string[];
}

/** The fields to set. A new role also needs `db_name`, and a period or a schedule. */
export interface DatabaseStaticRoleInput extends Partial<Omit<DatabaseStaticRole, keyof DatabaseRotation>> {
  /** The database user. It cannot be changed later. */
  readonly username: string;
  /** The time between rotations, at least 5 seconds. */
  readonly rotation_period?: Duration;
  /** Vault only: a cron expression, instead of `rotation_period`. */
  readonly rotation_schedule?: string;
  /** Vault only: how long after the scheduled time a rotation may still happen. */
  readonly rotation_window?: Duration;
}

/** The current password of a static role. It has no lease. */
export interface DatabaseStaticCredentials extends DatabaseCredentials, DatabaseRotation {
  /** Seconds until the next rotation is due. */
  readonly ttl: number;
}

import type { Place } from '../../endpoint/engine.ts';
import { globMatches } from '../../engine-parts/glob-matches.ts';
import type { JsonObject } from '../../wire/json.ts';
import { ErrorResponse, multiError } from '../../wire/server-error.ts';

export type Connection = {
  readonly plugin_name: string;
  readonly plugin_version: string;
  readonly connection_details: JsonObject;
  readonly allowed_roles: readonly string[];
  readonly root_credentials_rotate_statements: readonly string[];
  readonly password_policy: string;
  readonly verify_connection: boolean;
};

/** What both kinds of roles have. */
export type AnyRole = {
  readonly db_name: string;
  readonly credential_type: string;
  readonly credential_config?: Readonly<Record<string, string>>;
};

export type Role = AnyRole & {
  readonly creation_statements: readonly string[];
  readonly revocation_statements: readonly string[];
  readonly renew_statements: readonly string[];
  readonly rollback_statements: readonly string[];
  readonly default_ttl: number;
  readonly max_ttl: number;
};

/** A static role has either a period or a schedule. */
export type RotationSettings = {
  readonly rotation_period?: number;
  readonly rotation_schedule?: string;
  readonly rotation_window?: number;
};

export type StaticRole = AnyRole &
  RotationSettings & {
    readonly username: string;
    readonly rotation_statements: readonly string[];
    readonly password: string;
    readonly rotatedMs: number;
    /** With a schedule, the time of the next attempt to rotate. */
    readonly attemptMs?: number;
  };

/** An error of the engine or the database. The lease routes wrap its `reason` in their own message. */
export class Failure extends ErrorResponse {
  readonly reason: string;

  constructor(reason: string) {
    super(500, multiError(reason));
    this.reason = reason;
  }
}

/** A stored connection. With `role`, it must allow that role. */
export function connectionOf({ storage }: Place, name: string, role?: string): Connection {
  const connection = storage.get<Connection>(`config/${name}`);
  if (connection === undefined)
    throw new Failure(`failed to find entry for connection with name: ${JSON.stringify(name)}`);
  if (role !== undefined && !connection.allowed_roles.some(glob => globMatches(glob, role))) {
    throw new Failure(`${JSON.stringify(role)} is not an allowed role`);
  }
  return connection;
}

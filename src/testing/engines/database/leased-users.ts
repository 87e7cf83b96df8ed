import type { Place } from '../../endpoint/engine.ts';
import type {
  EngineLease,
  LogicalResponse,
  RenewedLease,
  SecretLease,
} from '../../endpoint/logical-response.ts';
import { calculateTtl } from '../../server/calculate-ttl.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { changeUser, type User } from './change-user.ts';
import { newPassword } from './new-password.ts';
import { newUsername } from './new-username.ts';
import { connectionOf, Failure, type Role } from './records.ts';

/** A user outlives its lease by this much in the database. */
const graceSeconds = 5;

export function createUser(place: Place, name: string, displayName: string): LogicalResponse {
  const { core, storage } = place;
  const role = storage.get<Role>(`role/${name}`);
  if (role === undefined) throw errorResponse(`unknown role: ${name}`);
  const connection = connectionOf(place, role.db_name, name);
  const password = newPassword(core, connection, role);
  const statements = role.creation_statements;
  if (statements.length === 0 && connection.plugin_name.includes('sql'))
    throw new Failure('empty creation statements');
  const username = newUsername(core, connection, displayName, name);
  const user: User = {
    connection: role.db_name,
    role: name,
    username,
    statements: role.revocation_statements,
  };
  changeUser(
    place,
    { ...user, statements },
    { type: 'create', password, expiresAt: expiry(place, role, core.now(), 0) },
  );
  return { data: { username, password }, lease: { ...limitsOf(role), renewable: true, internal: user } };
}

export function renewUser(
  { internal, issueMs, increment }: RenewedLease,
  place: Place,
): Partial<SecretLease> {
  const user = internal as User;
  return forLease('renew', () => {
    const role = place.storage.get<Role>(`role/${user.role}`);
    if (role === undefined)
      throw new Failure(`error during renew: could not find role with name "${user.role}"`);
    connectionOf(place, role.db_name);
    const expiresAt = expiry(place, role, issueMs, increment);
    changeUser(
      place,
      { ...user, connection: role.db_name, statements: role.renew_statements },
      { type: 'renew', expiresAt },
    );
    return limitsOf(role);
  });
}

/** Uses the current role. If the role was deleted, uses the copy that is stored with the lease. */
export function revokeUser({ internal }: EngineLease, place: Place): void {
  const issued = internal as User;
  const role = place.storage.get<Role>(`role/${issued.role}`);
  const user = role
    ? { ...issued, connection: role.db_name, statements: role.revocation_statements }
    : issued;
  forLease('revoke', () => {
    connectionOf(place, user.connection);
    changeUser(place, user, { type: 'revoke' });
  });
}

function forLease<T>(verb: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    throw errorResponse(`failed to ${verb} entry: resp: (*logical.Response)(nil) err: ${error.reason}`);
  }
}

function limitsOf(role: Role): { readonly ttl: number; readonly maxTtl: number } {
  return { ttl: role.default_ttl, maxTtl: role.max_ttl };
}

function expiry({ core, mount }: Place, role: Role, startMs: number, increment: number): Date {
  const nowMs = core.now();
  const limits = { ...limitsOf(role), ...core.mounts.ttls(mount), period: 0, explicitMaxTtl: 0 };
  const { ttl } = calculateTtl({ ...limits, increment, startMs, nowMs, errorOf: text => new Failure(text) });
  return new Date(nowMs + (ttl + graceSeconds) * 1000);
}

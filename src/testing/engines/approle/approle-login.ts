import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse, LoginGrant } from '../../endpoint/logical-response.ts';
import type { TokenEntry } from '../../records/token.ts';
import { inCidrs } from '../../server/cidr.ts';
import { checkLockout, countFailure, forgetFailures } from '../../server/user-lockout.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { addressesOf } from '../token-fields.ts';
import { type AppRole, readAppRole, roleOfId } from './approle-role.ts';
import { checkSubset, dropSecretId, findSecretId, putSecretId, type SecretId } from './secret-id.ts';

type LoginInput = { readonly role_id?: string; readonly secret_id?: string };

/** Without a role ID, the servers fail before the login, when they look up the alias for user lockout. */
export function rejectMissingRoleId({ core }: Call): never {
  throw new ErrorResponse(
    500,
    core.facts.openbao ? 'missing role_id' : 'failed to determine alias name from login request',
  );
}

export function logIn(call: Call<LoginInput>): LogicalResponse {
  const { storage, mount, input } = call;
  const roleId = (input.role_id ?? '').trim();
  if (roleId === '') rejectMissingRoleId(call);
  checkLockout(call, roleId);
  const role = roleOfId(storage, roleId);
  if (role === undefined) throw errorResponse('invalid role or secret ID');
  const secretId = (input.secret_id ?? '').trim();
  const secret = role.bind_secret_id ? requireSecretId(call, role, secretId) : undefined;
  const from = call.request.remoteAddress;
  // OpenBao rolls back a failed login, whereas Vault has spent the use by then.
  const { openbao } = call.core.facts;
  if (openbao) checkAddress(from, role, secret);
  if (secret) spendUse(call, role, secretId, secret);
  if (!openbao) checkAddress(from, role, secret);
  forgetFailures(call, roleId);
  const metadata = { ...secret?.metadata, role_name: role.name };
  const grant: LoginGrant = {
    policies: role.token_policies,
    displayName: mount.path
      .replace(/^auth\//, '')
      .replace(/\/$/, '')
      .replaceAll('/', '-'),
    metadata,
    alias: { name: role.role_id, metadata },
    ttl: role.token_ttl,
    maxTtl: role.token_max_ttl,
    explicitMaxTtl: role.token_explicit_max_ttl,
    period: role.token_period,
    numUses: role.token_num_uses,
    noDefaultPolicy: role.token_no_default_policy,
    boundCidrs: secret?.tokenCidrs.length ? addressesOf(secret.tokenCidrs) : boundCidrs(role, from),
    tokenType: role.token_type,
    internal: { role_name: role.name },
  };
  return { login: grant };
}

function boundCidrs(role: AppRole, from: string): readonly string[] {
  return role.token_strictly_bind_ip ? [from] : role.token_bound_cidrs;
}

function requireSecretId(call: Call<LoginInput>, role: AppRole, secretId: string): SecretId {
  const { storage, core } = call;
  if (secretId === '') throw errorResponse('missing secret_id');
  const found = findSecretId(storage, role, secretId, core);
  if (found === undefined) {
    countFailure(call, role.role_id);
    throw errorResponse('invalid role or secret ID');
  }
  return found;
}

function spendUse(
  { storage, core }: Call<LoginInput>,
  role: AppRole,
  secretId: string,
  found: SecretId,
): void {
  if (found.numUses === 1) dropSecretId(storage, role, secretId);
  else if (found.numUses > 0) {
    // On a real server, this update happens slightly before the token is created.
    const updatedMs = core.now() - 0.01;
    putSecretId(storage, role, secretId, { ...found, numUses: found.numUses - 1, updatedMs });
  }
}

function checkAddress(from: string, role: AppRole, secret: SecretId | undefined): void {
  if (secret) checkSubset(secret.cidrs, role.secret_id_bound_cidrs ?? []);
  if (secret && !inCidrs(from, secret.cidrs)) {
    throw errorResponse(
      secret.numUses > 0
        ? `source address ${goQuote(from)} unauthorized by CIDR restrictions on the secret ID: %!w(<nil>)`
        : `source address ${goQuote(from)} unauthorized through CIDR restrictions on the secret ID`,
    );
  }
  if (role.secret_id_bound_cidrs?.length && !inCidrs(from, role.secret_id_bound_cidrs)) {
    throw errorResponse(
      `source address ${goQuote(from)} unauthorized by CIDR restrictions on the role: %!w(<nil>)`,
    );
  }
}

/** Applies the current limits of the role. If the role was deleted, the token is not renewed. */
export function renewedLogin(entry: TokenEntry, storage: Call['storage']): Partial<LoginGrant> {
  const name = String(entry.internal?.['role_name'] ?? '');
  const role = readAppRole(storage, name);
  if (role === undefined) {
    throw multiErrorResponse(`failed to renew entry: role ${goQuote(name)} does not exist during renewal`);
  }
  return { ttl: role.token_ttl, maxTtl: role.token_max_ttl, period: role.token_period };
}

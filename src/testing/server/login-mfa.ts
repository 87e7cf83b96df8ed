import type { TokenSpec } from '../endpoint/core.ts';
import type { LogicalRequest } from '../endpoint/logical-request.ts';
import type { AuthBlock, LogicalResponse } from '../endpoint/logical-response.ts';
import { DroppedConnection } from '../wire/dropped-connection.ts';
import { struct } from '../wire/go-json-write.ts';
import type { Json, JsonObject } from '../wire/json.ts';
import { errorResponse, multiError } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import {
  type LoginEnforcement,
  loginEnforcement,
  loginEnforcements,
  mfaKeys,
  mfaMethod,
  type TotpMethod,
} from './mfa-records.ts';
import type { ServerCore } from './server-core.ts';
import { totpCode } from './totp.ts';

const pending = 'sys/mfa/login/';
const attemptsOf = 'sys/mfa/attempts/';
/** How long a login waits for its second factor. */
const mfaTimeoutMs = 300_000;

/** A login that waits for its second factor. */
interface Waiting {
  readonly spec: TokenSpec;
  readonly enforcements: readonly string[];
  readonly atMs: number;
}

/** The attempts of one entity with one method. */
interface Attempts {
  readonly count: number;
  readonly lastMs: number;
  /** Periods whose code was used. */
  readonly used: readonly number[];
}

/** Holds back the token of a login if its mount, entity or group requires a second factor. */
export function secondFactorFor(
  core: ServerCore,
  request: LogicalRequest,
  spec: TokenSpec,
): LogicalResponse | undefined {
  const enforcements = loginEnforcements(core).filter(one => appliesTo(core, one, spec));
  if (enforcements.length === 0) return undefined;
  if (request.headers['x-vault-mfa'] !== undefined)
    throw new UnsupportedByFake('X-Vault-MFA with a login; send the code to sys/mfa/validate');
  // OpenBao's wrapping handler crashes on a login response without a token.
  if (core.facts.openbao && request.wrapTtl > 0) throw new DroppedConnection();
  const id = core.random.uuid();
  const waiting: Waiting = { spec, enforcements: enforcements.map(({ name }) => name), atMs: core.now() };
  core.root.put(pending + id, waiting as unknown as Json);
  const constraints = Object.fromEntries(enforcements.map(one => [one.name, { any: methodsOf(core, one) }]));
  return {
    auth: unfinished(struct({ mfa_request_id: id, mfa_constraints: constraints })),
    warnings: [advice],
  };
}

const advice =
  'A login request was issued that is subject to MFA validation. Please make sure to validate the login by sending another request to mfa/validate endpoint.';

function appliesTo(core: ServerCore, enforcement: LoginEnforcement, spec: TokenSpec): boolean {
  const { mount, entityId = '' } = spec;
  const groups = core.identity.groupsOf(entityId).map(({ id }) => id);
  return (
    enforcement.auth_method_accessors.includes(mount.accessor) ||
    enforcement.auth_method_types.includes(mount.type) ||
    enforcement.identity_entity_ids.includes(entityId) ||
    enforcement.identity_group_ids.some(id => groups.includes(id))
  );
}

function methodsOf(core: ServerCore, { mfa_method_ids }: LoginEnforcement): JsonObject[] {
  return mfa_method_ids.map(id => {
    return struct({ type: 'totp', id, uses_passcode: true, name: mfaMethod(core.root, id)?.name ?? '' });
  });
}

/** The `auth` of a login without its token. */
function unfinished(requirement: JsonObject): AuthBlock {
  return {
    client_token: '',
    accessor: '',
    policies: null,
    token_policies: [],
    metadata: null,
    lease_duration: 0,
    renewable: false,
    entity_id: '',
    token_type: 'default',
    orphan: false,
    mfa_requirement: requirement,
    num_uses: 0,
  };
}

/** Completes a login with the codes for its MFA methods, given by ID or name. Throws an `ErrorResponse`. */
export function completeLogin(core: ServerCore, id: string, payload: JsonObject): LogicalResponse {
  if (id === '') throw errorResponse('missing request ID');
  const waiting = core.root.get(pending + id) as unknown as Waiting | undefined;
  if (waiting === undefined || core.now() - waiting.atMs >= mfaTimeoutMs)
    throw errorResponse('invalid request ID');
  if (Object.values(payload).some(codes => !Array.isArray(codes))) throw errorResponse('invalid mfa payload');
  for (const name of waiting.enforcements) {
    const enforcement = loginEnforcement(core, name);
    if (enforcement) satisfy(core, enforcement, waiting.spec.entityId ?? '', payload);
  }
  core.root.delete(pending + id);
  const { auth, warnings } = core.tokens.issue(waiting.spec);
  return { auth, warnings };
}

function satisfy(
  core: ServerCore,
  { name, mfa_method_ids: ids }: LoginEnforcement,
  entityId: string,
  payload: JsonObject,
): void {
  const failed = (text: string): never => {
    throw errorResponse(`failed to satisfy enforcement ${name}. error: ${text}`, 403);
  };
  const methods = ids.flatMap(id => mfaMethod(core.root, id) ?? []);
  const codesOf = (method: TotpMethod): Json | undefined => {
    const key = [method.id, method.name].find(one => one !== '' && Object.hasOwn(payload, one));
    return key === undefined ? undefined : payload[key];
  };
  const withCodes = methods.filter(method => codesOf(method) !== undefined);
  if (withCodes.length === 0) {
    const missing = methods.map(
      method =>
        `failed to find MFA credentials associated with an MFA method ID ${method.id}, method name ${method.name}`,
    );
    failed(`failed to sanitize MFA creds, ${multiError(...missing)}`);
  }
  const problems: string[] = [];
  for (const method of withCodes) {
    const problem = problemOf(core, method, entityId, codesOf(method) as readonly Json[]);
    if (problem === undefined) return;
    problems.push(problem);
  }
  failed(multiError(...problems, `login MFA validation failed for methodID: [${ids.join(' ')}]`));
}

/** Why the codes for a method are rejected, or `undefined` if they are accepted. */
function problemOf(
  core: ServerCore,
  method: TotpMethod,
  entityId: string,
  codes: readonly Json[],
): string | undefined {
  const { openbao } = core.facts;
  const keys = mfaKeys(core.root, entityId);
  const key = keys?.[method.id];
  if (key === undefined) {
    const which = openbao && keys === undefined ? `name "${method.name}"` : `ID "${method.id}"`;
    const where = openbao ? '' : ' or cached MFA auth response';
    return `MFA secret for method ${which} not present in entity "${entityId}"${where}`;
  }
  if (codes.length > 1) return 'failed to parse MFA factor, found multiple passcodes for the same MFA method';
  const code = String(codes[0] ?? '').replace(/^passcode=/, '');
  if (code === '') return `MFA credentials not supplied${openbao ? ' or incorrect' : ''}`;
  return problemOfCode(core, method, `${attemptsOf}${entityId}/${method.id}`, {
    code,
    key: Uint8Array.fromBase64(key),
  });
}

function problemOfCode(
  core: ServerCore,
  method: TotpMethod,
  place: string,
  { code, key }: { readonly code: string; readonly key: Uint8Array },
): string | undefined {
  const { openbao } = core.facts;
  const { period, skew, max_validation_attempts: max } = method;
  const now = core.now();
  const before = core.root.get(place) as unknown as Attempts | undefined;
  const isRecent = before !== undefined && now - before.lastMs < period * 1000;
  const count = (isRecent ? before.count : 0) + 1;
  const used = before?.used ?? [];
  const note = (attempts: Attempts): void => core.root.put(place, attempts as unknown as Json);
  if (count > max) {
    // Vault stops counting attempts at this point.
    if (openbao) note({ count, lastMs: now, used });
    const again = `${period}${openbao ? '.000000002' : ''}s`;
    return `maximum TOTP validation attempts ${count} exceeded the allowed attempts ${max}. Please try again in ${again} seconds`;
  }
  const current = Math.floor(now / 1000 / period);
  const periods = Array.from({ length: 2 * skew + 1 }, (_, index) => current - skew + index);
  const matching = periods.find(one => !used.includes(one) && totpCode(key, one, method) === code);
  if (matching === undefined) {
    note({ count, lastMs: now, used });
    return openbao ? 'MFA credentials not supplied or incorrect' : 'failed to validate TOTP passcode';
  }
  note({ count: 0, lastMs: now, used: [...used.filter(one => one >= current - 2), matching] });
  return undefined;
}

import { type Duration, durationMs } from '../core/duration.ts';
import { InvalidInputError, VaultError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { warnOnce } from '../core/warn-once.ts';
import { isNodeFailure, readIfAllowed, undefinedIf } from '../http/ignore-failure.ts';
import { restricts } from '../http/request/check-limits.ts';
import type { CallOptions, Requester } from '../routes.ts';

type Fields = Readonly<Record<string, unknown>>;

/** How a token is created, apart from the fields of its request. */
export interface TokenCreation extends CallOptions {
  /** The name of the method, for messages. */
  readonly where: string;
  readonly role?: string | undefined;
  readonly orphan?: boolean | undefined;
  readonly wrapTtl?: unknown;
  /** The path of the token store, if a raw path has a namespace before `auth/token`. */
  readonly store?: string | undefined;
}

/** A renewal takes these limits from the token's role alone, even if that has none. Servers call them so in a warning. */
const roleLifetimes = { explicit_max_ttl: 'Explicit max TTL', period: 'Period' } as const;

/**
 * Creates a token, unless it would have more permissions or a longer life than its request asks for. What can be read
 * beforehand is rejected before the request. A token that contradicts the request is revoked, and never returned.
 */
export async function createLimitedToken<Response>(
  vault: Requester,
  given: unknown,
  how: TokenCreation,
  create: () => Promise<Response>,
): Promise<Response> {
  const request = propertiesOf(given);
  const { where, role, store = 'auth/token' } = how;
  const read = (path: string): Promise<Fields | undefined> =>
    readIfAllowed(vault, { route: 'GET /{+path}', params: { path } }, how);
  const isWrapped = how.wrapTtl !== undefined;
  const wantsOrphan = Boolean(how.orphan || request.no_parent === true);
  const lifetimes = role === undefined || request.renewable === false ? [] : requestedLifetimes(request);
  // A wrapped response does not show the token.
  const mayInherit = isWrapped && choosesPolicies(request) && (role !== undefined || !wantsOrphan);
  const inherited = mayInherit ? (await read('auth/token/lookup-self'))?.identity_policies : undefined;
  const needsRole = lifetimes.length > 0 || (isWrapped && (wantsOrphan || inherited || request.ttl));
  const stored = role !== undefined && needsRole ? await read(`${store}/roles/${role}`) : undefined;

  const orphan = role === undefined ? wantsOrphan : stored?.orphan;
  const isCapped = restricts('ttl', request.explicit_max_ttl ?? stored?.token_explicit_max_ttl);
  const expected = {
    orphan,
    identity_policies: orphan === false ? inherited : undefined,
    lease_duration: (!isCapped && stored?.token_period) || undefined,
  };
  const foreseen =
    (stored?.renewable
      ? lostLifetime(lifetimes, name => isWithin(stored[`token_${name}`], request[name]))
      : undefined) ?? (isWrapped ? contradiction(request, how, expected) : undefined);
  if (foreseen !== undefined)
    throw new InvalidInputError('request', `no token was created, because ${foreseen}`);

  const response = await create();
  if (isWrapped) return response;
  const { auth, warnings } = propertiesOf(response);
  const token = propertiesOf(auth);
  // Without the permission to read the role, the server's warning shows whether the role has such a limit at all.
  const isInRole = (name: keyof typeof roleLifetimes): boolean =>
    String(warnings).includes(`${roleLifetimes[name]} specified both`);
  const problem =
    contradiction(request, how, token) ??
    (stored === undefined && token.renewable ? lostLifetime(lifetimes, isInRole) : undefined);
  if (problem !== undefined) {
    const fate = await discard(vault, token, `${store}/revoke-self`);
    throw new VaultError('INVALID_REQUEST', `${where}: the new token ${fate}, because ${problem}`);
  }
  // The request has named no policies that this contradicts, and only the role's administrator can change it.
  if (role !== undefined && !request.entity_alias && inheritedPolicies(request, token).length > 0) {
    const message = `${where}: tokens of the role "${role}" also get the policies of your entity and its groups; set "orphan" in the role`;
    warnOnce(message, message, 'CREDENTIALS');
  }
  return response;
}

/** Says in what a token is wider than its request. A field that it lacks proves nothing. */
function contradiction(request: Fields, how: TokenCreation, token: Fields): string | undefined {
  const inherited = choosesPolicies(request) ? inheritedPolicies(request, token) : [];
  if (inherited.length > 0)
    return `a child token also gets the policies of your entity and its groups (${inherited.join(', ')}); ${how.role === undefined ? 'create an orphan, with token.create(request, { orphan: true }) or at auth/token/create-orphan' : 'set "orphan" in the token role'}, or leave out "policies" to inherit them all`;
  if (how.role !== undefined && (how.orphan || request.no_parent === true) && token.orphan === false)
    return 'only its role can make a token an orphan; set "orphan" there';
  const field = exceededField(request, token);
  if (field === undefined) return undefined;
  const cause = how.role === undefined ? 'an agent or a proxy may have dropped' : 'the role may override';
  return `it does not have the requested "${field}"; ${cause} the request's fields`;
}

/** Vault Agent drops the body of a request when it follows a redirect, and a role's period replaces the TTL. */
function exceededField(request: Fields, token: Fields): string | undefined {
  const { policies, no_default_policy, num_uses, period } = request;
  const granted = namesIn(token.token_policies);
  const allowed = [...namesIn(policies), ...(no_default_policy === true ? [] : ['default'])];
  if (policies && granted.some(name => !allowed.includes(name))) return 'policies';
  if (no_default_policy === true && granted.includes('default') && !allowed.includes('default'))
    return 'no_default_policy';
  if (request.renewable === false && token.renewable === true) return 'renewable';
  if (request.no_parent === true && token.orphan === false) return 'no_parent';
  if (Number(num_uses) > 0 && (token.num_uses === 0 || Number(token.num_uses) > Number(num_uses)))
    return 'num_uses';
  if (token.lease_duration === undefined) return undefined;
  // A period replaces the TTL in the same request too.
  return ['explicit_max_ttl', restricts('period', period) ? 'period' : 'ttl'].find(
    name => restricts(name, request[name]) && !isWithin(token.lease_duration, request[name]),
  );
}

function requestedLifetimes(request: Fields): (keyof typeof roleLifetimes)[] {
  return (['explicit_max_ttl', 'period'] as const).filter(name => restricts(name, request[name]));
}

function lostLifetime<Name extends string>(
  names: readonly Name[],
  isKept: (name: Name) => boolean,
): string | undefined {
  const name = names.find(each => !isKept(each));
  return (
    name &&
    `a renewal would replace its "${name}" with that of the role; set "token_${name}" in the role, or pass renewable: false`
  );
}

/** Returns whether a server's number of seconds, for which zero is unlimited, is at most the requested duration. */
function isWithin(seconds: unknown, requested: unknown): boolean {
  try {
    return Number(seconds) > 0 && Number(seconds) <= Math.ceil(durationMs(requested as Duration) / 1000);
  } catch {
    // Only the server can judge a duration that the client cannot parse.
    return true;
  }
}

/** With `entity_alias`, a request asks for the policies of that entity. */
function choosesPolicies({ policies, entity_alias }: Fields): boolean {
  return Boolean(policies) && !entity_alias;
}

function inheritedPolicies(request: Fields, token: Fields): string[] {
  const own = namesIn(token.token_policies ?? request.policies);
  return namesIn(token.identity_policies).filter(name => !own.includes(name));
}

/** Servers trim and lower the names of policies, and take a text with commas for a list. */
function namesIn(policies: unknown): string[] {
  const names = String(policies ?? '').split(',');
  return names.map(name => name.trim().toLowerCase()).filter(Boolean);
}

/** Revokes a token that its caller will never see, also after an abort, and says what has become of it. */
async function discard(vault: Requester, { client_token, accessor }: Fields, path: string): Promise<string> {
  if (!accessor) return 'was discarded';
  const call = { repeat: 'safe', timeoutMs: 10_000, retryWaits: false } as const;
  const authority = { current: () => String(client_token) };
  // A token without the `default` policy may not revoke itself.
  const revoked = await vault
    .send({ ...call, route: 'POST /{+path}', params: { path }, authority })
    .catch(() => vault.send({ ...call, route: 'POST /auth/token/revoke-accessor', body: { accessor } }))
    .catch(undefinedIf(isNodeFailure));
  return revoked ? 'was revoked' : `was discarded, and could not be revoked (accessor ${accessor})`;
}

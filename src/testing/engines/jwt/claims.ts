import type { Core } from '../../endpoint/core.ts';
import { globMatches } from '../../engine-parts/glob-matches.ts';
import { audiencesOf, claimAt, invalidToken, textClaim, timeClaim } from '../../engine-parts/read-claims.ts';
import type { VerifiedJwt } from '../../engine-parts/verify-jwt.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { anyNames } from '../../wire/null-prototype.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import type { JwtConfig } from './config-record.ts';
import type { JwtRole } from './jwt-role.ts';

/** Defaults in seconds, if role and token set nothing. */
const defaults = { leeway: 150, skew: 60 };

/** Checks issuer, subject, audience, algorithm and times. Throws an `ErrorResponse`. */
export function checkToken(token: VerifiedJwt, config: JwtConfig, role: JwtRole, core: Core): void {
  const { claims, algorithm } = token;
  const allowed = config.jwt_supported_algs;
  if (allowed.length > 0 && !allowed.includes(algorithm)) {
    throw invalidToken('invalid algorithm (alg) header parameter: token signed with unexpected algorithm');
  }
  if (core.facts.flavor === 'openbao-2.7') checkUnambiguous(claims);
  const [issuer, subject] = [textClaim(claims, 'iss'), textClaim(claims, 'sub')];
  const audiences = audiencesOf(claims);
  const times = {
    exp: timeClaim(claims, 'exp'),
    nbf: timeClaim(claims, 'nbf'),
    iat: timeClaim(claims, 'iat'),
  };
  textClaim(claims, 'jti');
  if (config.bound_issuer !== '' && issuer !== config.bound_issuer) {
    throw invalidToken('invalid issuer (iss) claim');
  }
  if (role.bound_subject !== '' && subject !== role.bound_subject)
    throw invalidToken('invalid subject (sub) claim');
  const bound = role.bound_audiences ?? [];
  if (bound.length > 0 && !audiences.some(audience => bound.includes(audience))) {
    throw invalidToken('invalid audience (aud) claim: audience claim does not match any expected audience');
  }
  checkTimes(times, role, core.now() / 1000);
  const hasAudience = audiences.length > 0 && (core.facts.openbao || claims['aud'] !== '');
  if (hasAudience && bound.length === 0) {
    throw errorResponse('audience claim found in JWT but no audiences bound to the role');
  }
}

function checkUnambiguous(claims: JsonObject): void {
  for (const name of ['iss', 'sub', 'aud', 'exp', 'nbf', 'iat', 'jti']) {
    const anyCase = new RegExp(`^${name}$`, 'iu');
    const other = Object.keys(claims).find(key => key !== name && anyCase.test(key));
    if (other === undefined) continue;
    throw invalidToken(
      `ambiguous claim: key ${goQuote(other)} collides with registered claim "${name}" under case folding`,
    );
  }
}

interface Times {
  readonly exp: number;
  readonly nbf: number;
  readonly iat: number;
}

function hasTime({ exp, nbf, iat }: Times): boolean {
  return exp !== 0 || nbf !== 0 || iat !== 0;
}

function checkTimes(times: Times, role: JwtRole, now: number): void {
  if (!hasTime(times)) {
    throw invalidToken('no issued at (iat), not before (nbf), or expiration time (exp) claims in token');
  }
  const exp =
    times.exp || Math.max(times.iat, times.nbf) + orDefault(role.expiration_leeway, defaults.leeway);
  const nbf = times.nbf || times.iat || exp - orDefault(role.not_before_leeway, defaults.leeway);
  const skew = orDefault(role.clock_skew_leeway, defaults.skew);
  if (now + skew < nbf) throw invalidToken('invalid not before (nbf) claim: token not yet valid');
  if (now - skew > exp) throw invalidToken('invalid expiration time (exp) claim: token is expired');
  if (now + skew < times.iat) throw invalidToken('invalid issued at (iat) claim: token issued in the future');
}

/** 0 means the default, a negative number none. */
function orDefault(seconds: number, preset: number): number {
  return seconds === 0 ? preset : Math.max(0, seconds);
}

/** Each bound claim must have one of the allowed values. */
export function checkBoundClaims(claims: JsonObject, role: JwtRole): void {
  for (const [name, expected] of Object.entries(role.bound_claims ?? {})) {
    const actual = claimAt(claims, name);
    if (actual === undefined || actual === null) throw unbound(`claim "${name}" is missing`);
    const values = listOf(actual);
    const wanted = listOf(expected ?? null);
    const matches = (value: Json): boolean =>
      wanted.some(each =>
        role.bound_claims_type === 'glob' && typeof each === 'string' && typeof value === 'string'
          ? globMatches(each, value)
          : each === value,
      );
    if (!values.some(matches)) {
      throw unbound(`claim "${name}" does not match any associated bound claim values`);
    }
  }
}

function listOf(value: Json): readonly Json[] {
  if (Array.isArray(value)) return value as readonly Json[];
  if (typeof value !== 'object' || value === null) return [value];
  throw unbound(`received claim is not a string, bool, int or list: ${goValue(value)}`);
}

/** A value as Go prints it. */
function goValue(value: Json): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return `[${value.map(each => goValue(each as Json)).join(' ')}]`;
  if (typeof value !== 'object') return String(value);
  const entries = Object.entries(value as JsonObject).sort(([a], [b]) => (a < b ? -1 : 1));
  return `map[${entries.map(([name, member]) => `${name}:${goValue(member ?? null)}`).join(' ')}]`;
}

function unbound(text: string): ReturnType<typeof errorResponse> {
  return errorResponse(`error validating claims: ${text}`);
}

/** The identity in a token's claims: the alias name, metadata and groups. */
export function identityOf(
  claims: JsonObject,
  role: JwtRole,
): {
  readonly name: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly groups: readonly string[];
} {
  const user = role.user_claim_json_pointer ? claimAt(claims, role.user_claim) : claims[role.user_claim];
  if (user === undefined || user === null)
    throw errorResponse(`claim "${role.user_claim}" not found in token`);
  if (typeof user !== 'string')
    throw errorResponse(`claim "${role.user_claim}" could not be converted to string`);
  const metadata = anyNames<string>();
  for (const [claim, key] of Object.entries(role.claim_mappings ?? {})) {
    const value = claimAt(claims, claim);
    if (value === undefined || value === null) continue;
    if (typeof value !== 'string') throw errorResponse(`error converting claim '${claim}' to string`);
    metadata[key] = value;
  }
  metadata['role'] = role.name;
  return { name: user, metadata, groups: groupsOf(claims, role) };
}

function groupsOf(claims: JsonObject, role: JwtRole): readonly string[] {
  if (role.groups_claim === '') return [];
  const value = claimAt(claims, role.groups_claim);
  if (value === undefined || value === null) {
    throw errorResponse(`failed to fetch groups: "${role.groups_claim}" claim not found in token`);
  }
  if (typeof value === 'object' && !Array.isArray(value)) {
    throw new UnsupportedByFake('a groups claim that is an object');
  }
  return (Array.isArray(value) ? (value as readonly Json[]) : [value]).map(each => {
    if (typeof each === 'string') return each;
    throw errorResponse(`value ${goValue(each)} in groups claim could not be parsed as string`);
  });
}

import { anyNames } from '../../wire/any-names.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { refuse } from '../../wire/refusal.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import type { JwtConfig } from './jwt-config.ts';
import type { JwtRole } from './jwt-role.ts';
import type { VerifiedJwt } from './verify-jwt.ts';

/** Defaults in seconds, if role and token set nothing. */
const defaults = { leeway: 150, skew: 60 };

/** Checks issuer, subject, audience, algorithm and times. Throws the server's refusal. */
export function checkToken(token: VerifiedJwt, config: JwtConfig, role: JwtRole, nowMs: number): void {
  const { claims, algorithm } = token;
  const allowed = config.jwt_supported_algs;
  if (allowed.length > 0 && !allowed.includes(algorithm)) {
    throw invalid('invalid algorithm (alg) header parameter: token signed with unexpected algorithm');
  }
  const [issuer, subject] = [textClaim(claims, 'iss'), textClaim(claims, 'sub')];
  const audiences = audiencesOf(claims);
  const times = {
    exp: timeClaim(claims, 'exp'),
    nbf: timeClaim(claims, 'nbf'),
    iat: timeClaim(claims, 'iat'),
  };
  textClaim(claims, 'jti');
  if (config.bound_issuer !== '' && issuer !== config.bound_issuer) {
    throw invalid('invalid issuer (iss) claim');
  }
  if (role.bound_subject !== '' && subject !== role.bound_subject)
    throw invalid('invalid subject (sub) claim');
  const bound = role.bound_audiences ?? [];
  if (bound.length > 0 && !audiences.some(audience => bound.includes(audience))) {
    throw invalid('invalid audience (aud) claim: audience claim does not match any expected audience');
  }
  checkTimes(times, role, nowMs / 1000);
  if (audiences.length > 0 && bound.length === 0) {
    throw refuse('audience claim found in JWT but no audiences bound to the role');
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
    throw invalid('no issued at (iat), not before (nbf), or expiration time (exp) claims in token');
  }
  const exp =
    times.exp || Math.max(times.iat, times.nbf) + orDefault(role.expiration_leeway, defaults.leeway);
  const nbf = times.nbf || times.iat || exp - orDefault(role.not_before_leeway, defaults.leeway);
  const skew = orDefault(role.clock_skew_leeway, defaults.skew);
  if (now + skew < nbf) throw invalid('invalid not before (nbf) claim: token not yet valid');
  if (now - skew > exp) throw invalid('invalid expiration time (exp) claim: token is expired');
  if (now + skew < times.iat) throw invalid('invalid issued at (iat) claim: token issued in the future');
}

/** 0 means the default, a negative number none. */
function orDefault(seconds: number, preset: number): number {
  return seconds === 0 ? preset : Math.max(0, seconds);
}

function textClaim(claims: JsonObject, name: string): string {
  const value = claims[name];
  if (value === undefined || value === null) return '';
  if (typeof value === 'string') return value;
  const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
  throw invalid(`json: cannot unmarshal ${kind} into Go struct field Claims.${name} of type string`);
}

export function timeClaim(claims: JsonObject, name: string): number {
  const value = claims[name];
  if (value === undefined || value === null) return 0;
  if (typeof value === 'number') return Math.trunc(value);
  throw invalid('go-jose/go-jose/jwt: expected number value to unmarshal NumericDate');
}

export function audiencesOf(claims: JsonObject): readonly string[] {
  const value = claims['aud'];
  if (value === undefined || value === null) return [];
  const list: unknown = typeof value === 'string' ? [value] : value;
  if (Array.isArray(list) && list.every(each => typeof each === 'string')) return list;
  throw invalid('go-jose/go-jose/jwt: expected string or array value to unmarshal to Audience');
}

function invalid(text: string): ReturnType<typeof refuse> {
  return refuse(`error validating token: ${text}`);
}

/** A claim by name, or by JSON pointer if the name starts with `/`. */
export function claimAt(claims: JsonObject, name: string): Json | undefined {
  if (!name.startsWith('/')) return claims[name];
  let found: Json | undefined = claims;
  for (const step of name.slice(1).split('/')) {
    const key = step.replaceAll('~1', '/').replaceAll('~0', '~');
    if (Array.isArray(found)) found = found[Number(key)] as Json | undefined;
    else if (typeof found === 'object' && found !== null) found = (found as JsonObject)[key];
    else return undefined;
  }
  return found;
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

/** Compares with `*` as a wildcard anywhere. */
export function globMatches(glob: string, text: string): boolean {
  const pattern = glob.split('*').map(piece => piece.replace(/[.+?^${}()|[\]\\/]/g, '\\$&'));
  return new RegExp(`^${pattern.join('.*')}$`, 's').test(text);
}

function unbound(text: string): ReturnType<typeof refuse> {
  return refuse(`error validating claims: ${text}`);
}

/** What a token says about its owner: the alias name, metadata, and groups. */
export function identityOf(
  claims: JsonObject,
  role: JwtRole,
): {
  readonly name: string;
  readonly metadata: Readonly<Record<string, string>>;
  readonly groups: readonly string[];
} {
  const user = role.user_claim_json_pointer ? claimAt(claims, role.user_claim) : claims[role.user_claim];
  if (user === undefined || user === null) throw refuse(`claim "${role.user_claim}" not found in token`);
  if (typeof user !== 'string') throw refuse(`claim "${role.user_claim}" could not be converted to string`);
  const metadata = anyNames<string>();
  for (const [claim, key] of Object.entries(role.claim_mappings ?? {})) {
    const value = claimAt(claims, claim);
    if (value === undefined || value === null) continue;
    if (typeof value !== 'string') throw refuse(`error converting claim '${claim}' to string`);
    metadata[key] = value;
  }
  metadata['role'] = role.name;
  return { name: user, metadata, groups: groupsOf(claims, role) };
}

function groupsOf(claims: JsonObject, role: JwtRole): readonly string[] {
  if (role.groups_claim === '') return [];
  const value = claimAt(claims, role.groups_claim);
  if (value === undefined || value === null) {
    throw refuse(`failed to fetch groups: "${role.groups_claim}" claim not found in token`);
  }
  if (typeof value === 'object' && !Array.isArray(value)) {
    throw new UnsupportedByFake('a groups claim that is an object');
  }
  return (Array.isArray(value) ? (value as readonly Json[]) : [value]).map(each => {
    if (typeof each === 'string') return each;
    throw refuse(`value ${goValue(each)} in groups claim could not be parsed as string`);
  });
}

import type { Json, JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';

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

export function textClaim(claims: JsonObject, name: string): string {
  const value = claims[name];
  if (value === undefined || value === null) return '';
  if (typeof value === 'string') return value;
  const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
  throw invalidToken(`json: cannot unmarshal ${kind} into Go struct field Claims.${name} of type string`);
}

export function timeClaim(claims: JsonObject, name: string): number {
  const value = claims[name];
  if (value === undefined || value === null) return 0;
  if (typeof value === 'number') return Math.trunc(value);
  throw invalidToken('go-jose/go-jose/jwt: expected number value to unmarshal NumericDate');
}

export function audiencesOf(claims: JsonObject): readonly string[] {
  const value = claims['aud'];
  if (value === undefined || value === null) return [];
  const list: unknown = typeof value === 'string' ? [value] : value;
  if (Array.isArray(list) && list.every(each => typeof each === 'string')) return list;
  throw invalidToken('go-jose/go-jose/jwt: expected string or array value to unmarshal to Audience');
}

export function invalidToken(text: string): ReturnType<typeof errorResponse> {
  return errorResponse(`error validating token: ${text}`);
}

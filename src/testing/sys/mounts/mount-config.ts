import type { Mount, MountConfig } from '../../records/mount.ts';
import { defaultMountConfig } from '../../server/mount-table.ts';
import type { Facts } from '../../wire/flavor.ts';
import { DurationError, fieldSeconds } from '../../wire/go-duration.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';

export function mountConfig(kind: Mount['class'], sent: JsonObject, facts: Facts): MountConfig {
  const systemMaxSeconds = facts.systemTtls.maxSeconds;
  if (!fits(sent, facts.openbao ? memberTypes : vaultMemberTypes)) {
    throw errorResponse(`unable to convert given ${kind === 'auth' ? 'auth' : 'mount'} config information`);
  }
  const seconds = (which: 'default' | 'max'): number => {
    const given = sent[`${which}_lease_ttl`];
    if (given === 'system') return 0;
    return ttlSeconds(given, `unable to parse ${which} TTL of ${given}: `) ?? 0;
  };
  const visibility = textIn(sent, 'listing_visibility');
  const tokenType = textIn(sent, 'token_type');
  const config: MountConfig = {
    ...defaultMountConfig(kind === 'auth'),
    default_lease_ttl: seconds('default'),
    max_lease_ttl: seconds('max'),
    force_no_cache: kind !== 'auth' && sent['force_no_cache'] === true,
    ...listsOf(sent),
    ...(visibility !== undefined && { listing_visibility: visibility }),
    ...(kind === 'auth' && tokenType && { token_type: tokenType }),
  };
  if (config.max_lease_ttl !== 0 && config.default_lease_ttl > config.max_lease_ttl) {
    throw errorResponse('given default lease TTL greater than given max lease TTL');
  }
  if (config.max_lease_ttl === 0 && config.default_lease_ttl > systemMaxSeconds) {
    throw errorResponse(`given default lease TTL greater than system max lease TTL of ${systemMaxSeconds}`);
  }
  if (kind === 'auth' && tokenType && !tokenTypes.has(tokenType))
    throw errorResponse("invalid value for 'token_type'");
  checkVisibility(config.listing_visibility);
  return config;
}

const tokenTypes = new Set(['default-service', 'default-batch', 'service', 'batch']);

type Types = Readonly<Record<string, (value: Json) => boolean>>;

/** A number counts as text. Other types are not converted. */
export function isText(value: Json): boolean {
  return ['string', 'number', 'bigint'].includes(typeof value);
}

const isBoolean = (value: Json): boolean => typeof value === 'boolean';
const isList = (value: Json): boolean => Array.isArray(value) && value.every(isText);
const isListOrText = (value: Json): boolean => typeof value === 'string' || isList(value);

/** Unlike in a tune request, these have other names, and durations are nanoseconds. */
const lockoutTypes: Types = {
  lockout_threshold: value => Number.isInteger(value) && Number(value) >= 0,
  lockout_duration: Number.isInteger,
  lockout_counter_reset: Number.isInteger,
  disable_lockout: isBoolean,
};

const memberTypes: Types = {
  default_lease_ttl: isText,
  max_lease_ttl: isText,
  listing_visibility: isText,
  token_type: isText,
  plugin_name: isText,
  plugin_version: isText,
  force_no_cache: isBoolean,
  audit_non_hmac_request_keys: isListOrText,
  audit_non_hmac_response_keys: isListOrText,
  passthrough_request_headers: isListOrText,
  allowed_response_headers: isListOrText,
  user_lockout_config: value =>
    typeof value === 'object' && !Array.isArray(value) && fits(value as JsonObject, lockoutTypes),
};

const vaultMemberTypes: Types = {
  ...memberTypes,
  allowed_managed_keys: isListOrText,
  delegated_auth_accessors: isList,
  identity_token_key: isText,
  trim_request_trailing_slashes: isBoolean,
};

function fits(sent: JsonObject, types: Types): boolean {
  return Object.entries(types).every(([name, isOfType]) => {
    const value = sent[name] ?? null;
    return value === null || isOfType(value);
  });
}

function textIn(sent: JsonObject, name: string): string | undefined {
  const value = sent[name];
  return value === undefined || value === null ? undefined : String(value);
}

/** Only the type of tokens from logins can be changed. */
export function checkTunedTokenType(mount: Mount, type: Json): void {
  if (mount.class !== 'auth') throw errorResponse("'token_type' can only be modified on auth mounts");
  if (mount.type === 'token')
    throw errorResponse("'token_type' cannot be set for 'token' or 'ns_token' auth mounts");
  if (type !== '' && !tokenTypes.has(String(type))) throw errorResponse("invalid value for 'token_type'");
}

export const listNames = [
  'audit_non_hmac_request_keys',
  'audit_non_hmac_response_keys',
  'passthrough_request_headers',
  'allowed_response_headers',
] as const;

export function listsOf(sent: JsonObject): Partial<MountConfig> {
  const result: Record<string, Json> = {};
  for (const name of listNames) {
    const value = sent[name];
    if (Array.isArray(value)) result[name] = value as readonly Json[];
    else if (typeof value === 'string' && value !== '') result[name] = value.split(',');
  }
  return result as Partial<MountConfig>;
}

/** Removes empty lists, which count as not set. */
export function withoutEmptyLists(config: MountConfig): MountConfig {
  const kept = Object.entries(config).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return Object.fromEntries(kept) as MountConfig;
}

export function checkVisibility(visibility: string | undefined): void {
  if (visibility !== undefined && !['', 'hidden', 'unauth'].includes(visibility)) {
    throw errorResponse(`invalid listing_visibility ${visibility}`);
  }
}

/** Seconds, or `undefined` if nothing was sent. `start` is the prefix of the error message. */
function ttlSeconds(value: Json | undefined, start: string): number | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  try {
    return Math.trunc(fieldSeconds(String(value)));
  } catch (error) {
    if (error instanceof DurationError) throw errorResponse(start + error.message);
    throw error;
  }
}

/** The same for an existing mount. `system` means 0. */
export function tunedTtl(value: Json | undefined): number | undefined {
  return value === 'system' ? 0 : ttlSeconds(value, '');
}

import type { Mount, MountConfig } from '../../records/mount.ts';
import { defaultMountConfig } from '../../server/mount-table.ts';
import { DurationError, fieldSeconds } from '../../wire/go-duration.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { refuse } from '../../wire/refusal.ts';

export function mountConfig(kind: Mount['class'], sent: JsonObject, systemMaxSeconds: number): MountConfig {
  if (!isMountConfig(sent)) {
    throw refuse(`unable to convert given ${kind === 'auth' ? 'auth' : 'mount'} config information`);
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
    force_no_cache: sent['force_no_cache'] === true,
    ...listsOf(sent),
    ...(visibility !== undefined && { listing_visibility: visibility }),
    ...(kind === 'auth' && tokenType && { token_type: tokenType }),
  };
  if (config.max_lease_ttl !== 0 && config.default_lease_ttl > config.max_lease_ttl) {
    throw refuse('given default lease TTL greater than given max lease TTL');
  }
  if (config.max_lease_ttl === 0 && config.default_lease_ttl > systemMaxSeconds) {
    throw refuse(`given default lease TTL greater than system max lease TTL of ${systemMaxSeconds}`);
  }
  if (kind === 'auth' && tokenType && !tokenTypes.has(tokenType))
    throw refuse("invalid value for 'token_type'");
  checkVisibility(config.listing_visibility);
  return config;
}

const tokenTypes = new Set(['default-service', 'default-batch', 'service', 'batch']);

/** Checks the types of members: strings, or numbers instead. Other types are not converted. */
function isMountConfig(sent: JsonObject): boolean {
  const isText = (value: Json | undefined): boolean => ['string', 'number', 'bigint'].includes(typeof value);
  return Object.entries(sent).every(([name, value]) => {
    if (value === null || value === undefined) return true;
    if (textNames.has(name)) return isText(value);
    if (name === 'force_no_cache') return typeof value === 'boolean';
    if (listNames.some(each => each === name)) {
      return typeof value === 'string' || (Array.isArray(value) && value.every(isText));
    }
    return true;
  });
}

const textNames = new Set([
  'default_lease_ttl',
  'max_lease_ttl',
  'listing_visibility',
  'token_type',
  'plugin_name',
]);

function textIn(sent: JsonObject, name: string): string | undefined {
  const value = sent[name];
  return value === undefined || value === null ? undefined : String(value);
}

/** Only the type of tokens from logins can be changed. */
export function checkTunedTokenType(mount: Mount, type: Json): void {
  if (mount.class !== 'auth') throw refuse("'token_type' can only be modified on auth mounts");
  if (mount.type === 'token')
    throw refuse("'token_type' cannot be set for 'token' or 'ns_token' auth mounts");
  if (type !== '' && !tokenTypes.has(String(type))) throw refuse("invalid value for 'token_type'");
}

export const listNames = [
  'audit_non_hmac_request_keys',
  'audit_non_hmac_response_keys',
  'passthrough_request_headers',
  'allowed_response_headers',
] as const;

export function listsOf(sent: JsonObject): Partial<MountConfig> {
  const made: Record<string, Json> = {};
  for (const name of listNames) {
    const value = sent[name];
    if (Array.isArray(value)) made[name] = value as readonly Json[];
    else if (typeof value === 'string' && value !== '') made[name] = value.split(',');
  }
  return made as Partial<MountConfig>;
}

/** Removes empty lists, which count as not set. */
export function withoutEmptyLists(config: MountConfig): MountConfig {
  const kept = Object.entries(config).filter(([, value]) => !Array.isArray(value) || value.length > 0);
  return Object.fromEntries(kept) as MountConfig;
}

export function checkVisibility(visibility: string | undefined): void {
  if (visibility !== undefined && !['', 'hidden', 'unauth'].includes(visibility)) {
    throw refuse(`invalid listing_visibility ${visibility}`);
  }
}

/** Seconds, or `undefined` if nothing was sent. `start` is the start of the refusal. */
function ttlSeconds(value: Json | undefined, start: string): number | undefined {
  if (value === undefined || value === null || value === '') return undefined;
  try {
    return Math.trunc(fieldSeconds(String(value)));
  } catch (error) {
    if (error instanceof DurationError) throw refuse(start + error.message);
    throw error;
  }
}

/** The same for an existing mount. `system` means 0. */
export function tunedTtl(value: Json | undefined): number | undefined {
  return value === 'system' ? 0 : ttlSeconds(value, '');
}

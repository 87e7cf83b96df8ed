import type { Mount } from '../../records/mount.ts';
import { canonicalVersion, missingVersion } from '../../server/plugin-versions.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { isText, tunedTtl } from './mount-config.ts';

type Plugin = Pick<Mount, 'class' | 'type'>;

export function checkPluginVersion(facts: Facts, plugin: Plugin, requested: string, isNew: boolean): void {
  const version =
    requested === 'latest' && facts.flavor === 'openbao-2.7' ? requested : canonicalVersion(requested, facts);
  const problem = missingVersion(facts, plugin.class, plugin.type, version);
  if (problem === undefined) return;
  throw errorResponse(
    isNew && plugin.type === 'kv' ? 'cannot select non-builtin version of secrets plugin kv' : problem,
  );
}

/** The fake has only the OIDC key that every server starts with. */
export function checkTokenKey({ openbao }: Facts, key: Json = ''): void {
  if (!openbao && key && key !== 'default') throw errorResponse(`key ${goQuote(String(key))} does not exist`);
}

/** Servers check `options.version` of every type of mount that is tuned. */
export function checkTunedOption(version: string): void {
  if (!/^([-+]?\d+)?$/.test(version))
    throw errorResponse(
      `unable to parse options: strconv.ParseInt: parsing ${goQuote(version)}: invalid syntax`,
    );
  if (![1, 2].includes(Number(version))) throw errorResponse(`invalid version provided: ${Number(version)}`);
}

export function checkLockoutConfig({ openbao }: Facts, { type }: Mount, config: JsonObject): void {
  if (Object.keys(config).length === 0) return;
  const { lockout_threshold, lockout_duration, lockout_counter_reset_duration, lockout_disable } = config;
  const texts = [lockout_threshold, lockout_duration, lockout_counter_reset_duration];
  if (!texts.every(value => isText(value ?? '')) || typeof (lockout_disable ?? false) !== 'boolean')
    throw errorResponse('unable to convert given user lockout config information');
  if (!['userpass', 'approle', 'ldap'].includes(type))
    throw errorResponse(`tuning of user lockout configuration for auth type ${goQuote(type)} not allowed`);
  const threshold = String(lockout_threshold ?? '');
  if (!/^\d*$/.test(threshold)) {
    throw (openbao ? errorResponse : multiErrorResponse)(
      `unable to parse user lockout threshold: strconv.ParseUint: parsing ${goQuote(threshold)}: invalid syntax`,
    );
  }
  tunedTtl(lockout_duration);
  tunedTtl(lockout_counter_reset_duration);
}

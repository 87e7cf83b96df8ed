import { coreOf } from '../../cluster/node-of.ts';
import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import type { Mount } from '../../records/mount.ts';
import { isAgentRegistry } from '../../server/built-ins.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import {
  checkLockoutConfig,
  checkPluginVersion,
  checkTokenKey,
  checkTunedOption,
} from './check-mount-settings.ts';
import {
  checkTunedTokenType,
  checkVisibility,
  listNames,
  listsOf,
  tunedTtl,
  withoutEmptyLists,
} from './mount-config.ts';
import { lockoutSettings } from './mount-info.ts';
import { pathsOf } from './mount-paths.ts';

export function readTune(call: Pick<Call, 'core'>, kind: Mount['class'], path: string): LogicalResponse {
  const { mounts } = coreOf(call);
  const { full } = pathsOf(kind, path);
  const mount = mounts.at(full);
  if (mount === undefined || mount.dead || isAgentRegistry(full, call.core.facts))
    throw errorResponse(`cannot fetch sysview for path ${JSON.stringify(full)}`);
  const { defaultSeconds, maxSeconds } = mounts.ttls(mount);
  const { config } = mount;
  const data: Record<string, Json> = {
    description: mount.description,
    default_lease_ttl: defaultSeconds,
    max_lease_ttl: maxSeconds,
    force_no_cache: config.force_no_cache,
  };
  if (config.token_type !== undefined) data['token_type'] = config.token_type;
  if (mount.options && Object.keys(mount.options).length > 0) data['options'] = mount.options;
  if (config.listing_visibility) data['listing_visibility'] = config.listing_visibility;
  for (const name of listNames) {
    const value = config[name];
    if (value !== undefined) data[name] = value;
  }
  return { data: { ...data, ...lockoutSettings(mount) }, onTop: true };
}

export function tuneMount(
  call: Call<unknown>,
  kind: Mount['class'],
  path: string,
  input: JsonObject,
): LogicalResponse | undefined {
  const core = coreOf(call);
  const { facts, mounts } = core;
  if (!facts.openbao) {
    unusedInput(call, { identity_token_key: 'string', trim_request_trailing_slashes: 'bool' });
    if (kind === 'secret')
      unusedInput(call, { allowed_managed_keys: 'comma-strings', delegated_auth_accessors: 'comma-strings' });
  }
  const { full } = pathsOf(kind, path);
  const mount = mounts.at(full);
  if (mount === undefined)
    throw errorResponse(`tune of path ${JSON.stringify(full)} failed: no mount entry found`);
  if (/^(sys|cubbyhole|identity)\/$/.test(full) || isAgentRegistry(full, facts)) {
    if (!facts.openbao) throw errorResponse(`cannot tune ${JSON.stringify(full)}`);
    const untunable = Object.keys(input).find(name => !name.startsWith('audit_non_hmac_'));
    if (untunable !== undefined) throw errorResponse(`cannot tune parameter ${untunable} of ${full}`);
  }
  const defaultSeconds = tunedTtl(input['default_lease_ttl']) ?? mount.config.default_lease_ttl;
  const maxSeconds = tunedTtl(input['max_lease_ttl']) ?? mount.config.max_lease_ttl;
  if (maxSeconds !== 0 && defaultSeconds !== 0 && maxSeconds < defaultSeconds) {
    throw errorResponse(
      `backend max lease TTL of ${maxSeconds} would be less than backend default lease TTL of ${defaultSeconds}`,
    );
  }
  checkVisibility(input['listing_visibility'] as string | undefined);
  if (input['token_type'] !== undefined) checkTunedTokenType(mount, input['token_type']);
  checkLockoutConfig(facts, mount, (input['user_lockout_config'] ?? {}) as JsonObject);
  if (typeof input['plugin_version'] === 'string')
    checkPluginVersion(facts, mount, input['plugin_version'], false);
  checkTokenKey(facts, call.request.data['identity_token_key']);
  const options = input['options'] as Readonly<Record<string, string>> | undefined;
  const wanted = options?.['version'];
  if (wanted !== undefined) checkTunedOption(wanted);
  const has = mount.options?.['version'] ?? '0';
  if (mount.type === 'kv' && wanted !== undefined && Number(wanted) < Number(has)) {
    throw errorResponse(`cannot downgrade mount from version ${has}`);
  }
  const tuned: Mount = {
    ...mount,
    description: (input['description'] as string | undefined) ?? mount.description,
    options: options ? { ...mount.options, ...options } : mount.options,
    config: withoutEmptyLists({
      ...mount.config,
      default_lease_ttl: defaultSeconds,
      max_lease_ttl: maxSeconds,
      ...listsOf(input),
      ...(typeof input['listing_visibility'] === 'string' && {
        listing_visibility: input['listing_visibility'],
      }),
      ...(typeof input['token_type'] === 'string' && {
        token_type: input['token_type'] || 'default-service',
      }),
      ...(input['user_lockout_config'] !== undefined && {
        user_lockout_config: {
          ...mount.config.user_lockout_config,
          ...(input['user_lockout_config'] as JsonObject),
        },
      }),
    }),
  };
  mounts.put(tuned);
  if (mount.type === 'kv' && wanted !== undefined && wanted !== has && wanted === '2') {
    core.engineOf(tuned)?.mounted?.(mounts.storage(tuned), core);
    const from = facts.openbao ? '0' : has;
    const to = facts.openbao ? '0' : wanted;
    return {
      data: null,
      warnings: [
        `Upgrading mount from version ${from} to version ${to}. This mount will be unavailable for a brief period and will resume service shortly.`,
      ],
    };
  }
  return undefined;
}

import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { mergeOldNames, oldTokenFields } from '../old-token-fields.ts';
import { type LimitMessages, limitProblems, type Problem, rejectFirst } from '../setting-rules.ts';
import {
  mergeTokenSettings,
  newTokenSettings,
  type TokenSettings,
  tokenFields,
  tokenSettingsView,
} from '../token-fields.ts';

const ownFields = {
  alias_name_source: 'string',
  audience: 'string',
  bound_service_account_names: 'comma-strings',
  bound_service_account_namespace_selector: 'string',
  bound_service_account_namespaces: 'comma-strings',
} as const;

export const roleFields: typeof tokenFields & typeof oldTokenFields & typeof ownFields = {
  ...tokenFields,
  ...oldTokenFields,
  ...ownFields,
};

export type KubernetesRole = TokenSettings & {
  readonly aliasSource: string;
  readonly audience: string;
  readonly names: readonly string[];
  readonly namespaces: readonly string[];
  readonly old: JsonObject;
};

export function readRole(storage: Storage, name: string): KubernetesRole | undefined {
  return storage.get<KubernetesRole>(`role/${name.toLowerCase()}`);
}

export function writeRole(call: Call<InputOf<typeof roleFields>>, name: string): LogicalResponse | undefined {
  const { storage, core, mount, input } = call;
  if (input.bound_service_account_namespace_selector) {
    throw new UnsupportedByFake('bound_service_account_namespace_selector of a Kubernetes role');
  }
  const before = readRole(storage, name);
  const role: KubernetesRole = {
    ...mergeTokenSettings(before ?? newTokenSettings, input, core.facts.openbao),
    ...mergeOldNames(before?.old ?? {}, input),
    aliasSource: before
      ? (input.alias_name_source ?? before.aliasSource)
      : input.alias_name_source || 'serviceaccount_uid',
    audience: input.audience ?? before?.audience ?? '',
    names: input.bound_service_account_names ?? before?.names ?? [],
    namespaces: input.bound_service_account_namespaces ?? before?.namespaces ?? [],
  };
  rejectFirst([...limitProblems(call, role, limits), ...roleProblems(role)]);
  storage.put(`role/${name.toLowerCase()}`, role);
  const warnings: string[] = [];
  if (role.token_max_ttl > core.mounts.ttls(mount).maxSeconds) {
    warnings.push(
      "max_ttl is greater than the system or backend mount's maximum TTL value; issued tokens' max TTL value will be truncated",
    );
  }
  if (!core.facts.openbao && role.audience.trim() === '') {
    warnings.push(
      `Role ${name} does not have an audience configured. While audiences are not required, consider specifying one if your use case would benefit from additional JWT claim verification.`,
    );
  }
  return warnings.length > 0 ? { data: null, warnings } : undefined;
}

const limits: LimitMessages = {
  ttl: 'token ttl should not be greater than token max ttl',
  period: (period, longest) =>
    `token period of '"${period}"' is greater than the backend's maximum lease TTL of '"${longest}"'`,
};

function roleProblems({ names, namespaces, aliasSource }: KubernetesRole): Problem[] {
  return [
    names.length === 0 && '"bound_service_account_names" can not be empty',
    [names, namespaces].some(list => list.length > 1 && list.includes('*')) && 'can not mix "*" with values',
    namespaces.length === 0 &&
      '"bound_service_account_namespaces" can not be empty if "bound_service_account_namespace_selector" is not set',
    !/^serviceaccount_(uid|name)$/.test(aliasSource) &&
      'invalid alias_name_source, must be one of: serviceaccount_uid, serviceaccount_name',
  ];
}

export function roleView(role: KubernetesRole, facts: Facts): JsonObject {
  return {
    ...tokenSettingsView(role, facts),
    ...role.old,
    alias_name_source: role.aliasSource,
    audience: role.audience || undefined,
    bound_service_account_names: role.names,
    bound_service_account_namespace_selector: '',
    bound_service_account_namespaces: role.namespaces,
  };
}

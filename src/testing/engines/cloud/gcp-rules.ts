import { splitList } from '../../engine-parts/settings.ts';
import { GoSyntaxError, parseGoJson } from '../../wire/go-json-parse.ts';
import { goQuote, goQuoteList } from '../../wire/go-quote.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';
import { enterpriseProblems, type Problem, scheduleProblem } from '../setting-rules.ts';
import { listOf, type SettingsWrite } from './cloud-routes.ts';
import { metadataNames } from './gcp-login.ts';

export function configProblems({ own }: SettingsWrite): Problem[] {
  const endpoint = Object.keys(own['custom_endpoint'] ?? {}).find(
    name => !/^(api|iam|crm|compute)$/.test(name),
  );
  const hasAudience = Boolean(own['identity_token_audience']);
  const wrapped = [
    credentialsProblem(String(own['credentials'] ?? '')),
    metadataProblem(own, 'gce'),
    metadataProblem(own, 'iam'),
    endpoint !== undefined &&
      `invalid custom endpoint type ${goQuote(endpoint)}. Available types are: 'api', 'iam', 'crm', 'compute'`,
    scheduleProblem(own),
    hasAudience &&
      Boolean(own['credentials']) &&
      "only one of 'credentials' or 'identity_token_audience' can be set",
    hasAudience &&
      !own['service_account_email'] &&
      "missing required 'service_account_email' when 'identity_token_audience' is set",
  ];
  return [...wrapped.map(text => text && multiErrorResponse(text, 400)), ...enterpriseProblems(own)];
}

function credentialsProblem(text: string): string | undefined {
  if (text === '') return undefined;
  let key: Json;
  try {
    key = parseGoJson(text, 'v1');
  } catch (error) {
    if (!(error instanceof GoSyntaxError)) throw error;
    return `failed to read credentials: ${error.text}`;
  }
  const cannot = (value: Json | undefined, target: string): string =>
    `failed to read credentials: json: cannot unmarshal ${Array.isArray(value) ? 'array' : typeof value} into Go ${target}`;
  if (typeof key !== 'object' || Array.isArray(key))
    return cannot(key, 'value of type gcputil.GcpCredentials');
  const members = (key ?? {}) as JsonObject;
  const wrong = ['client_email', 'client_id', 'private_key_id', 'private_key', 'project_id'].find(
    name => typeof (members[name] ?? '') !== 'string',
  );
  if (wrong) return cannot(members[wrong], `struct field GcpCredentials.${wrong} of type string`);
  return members['private_key_id'] ? undefined : 'missing private key in credentials';
}

function metadataProblem(own: JsonObject, type: 'gce' | 'iam'): string | undefined {
  const names = splitList(listOf(own, `${type}_metadata`).join().toLowerCase());
  const known = metadataNames[`${type}_metadata`];
  const failed = `failed to parse ${type} metadata:`;
  if (names.includes('default')) {
    return names.length === 1
      ? undefined
      : `${failed} ${goQuoteList(names)} contains default - default can't be used in combination with other fields`;
  }
  if (names.every(name => known.includes(name))) return undefined;
  return `${failed} ${goQuote(names.join(', '))} contains an unavailable field, please select from ${goQuote(known.join(', '))}`;
}

/** Deprecated fields of a role, each with the list that it sets. */
export const oldBounds = {
  bound_instance_group: 'bound_instance_groups',
  bound_region: 'bound_regions',
  bound_zone: 'bound_zones',
  project_id: 'bound_projects',
  service_accounts: 'bound_service_accounts',
} as const;

const onlyOf = {
  gce: ['bound_zones', 'bound_regions', 'bound_instance_groups', 'bound_labels'],
  iam: ['max_jwt_exp', 'allow_gce_inference'],
};

/** The lists that the deprecated fields of a write set. */
export function renamedBounds(sent: JsonObject): JsonObject {
  const used = Object.entries(oldBounds).filter(([old, name]) => old in sent && !(name in sent));
  return Object.fromEntries(used.map(([old, name]) => [name, listOf(sent, old).filter(Boolean)]));
}

export function roleProblems({ own, sent, before }: SettingsWrite): Problem[] {
  const { type } = own;
  const has = (name: string): boolean => listOf(own, name).some(Boolean);
  const foreign = onlyOf[type === 'iam' ? 'gce' : 'iam'].filter(name => name in sent);
  const accounts = splitList(listOf(own, 'bound_service_accounts').join());
  const labels = listOf(own, 'bound_labels').filter(label => !/^[a-z][\w-]*:[\w-]*$/.test(label));
  return [
    before && before['type'] !== type && 'role type cannot be changed for an existing role',
    !type && 'role type cannot be empty',
    type !== 'iam' && type !== 'gce' && `role type '${type}' is invalid`,
    'project_id' in sent &&
      'bound_projects' in sent &&
      "only one of 'bound_projects' or 'project_id' can be given",
    foreign.length > 0 && `invalid args found for role of type ${sent['type'] ?? ''}: ${foreign.join(',')}`,
    ...['bound_region', 'bound_zone', 'bound_instance_group'].map(
      old =>
        type === 'gce' && old in sent && `${old}s` in sent && `cannot specify both "${old}" and "${old}s"`,
    ),
    labels.length > 0 && `invalid labels given: ${goQuoteList(labels)}`,
    ...(type === 'iam'
      ? [
          accounts.length === 0 && 'IAM role type must have at least one service account',
          accounts.length > 1 &&
            accounts.includes('*') &&
            "cannot provide IAM service account wildcard '*' (for all service accounts) with other service accounts",
          Number(own['max_jwt_exp']) > 3600 && 'max_jwt_exp cannot be more than 60 minutes',
        ]
      : [
          has('bound_instance_groups') &&
            !has('bound_regions') &&
            !has('bound_zones') &&
            'region or zone information must be specified if an instance group is given',
        ]),
  ];
}

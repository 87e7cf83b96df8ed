import { InvalidInputError } from '../../core/errors.ts';

/** A field that restricts a new credential. */
interface Limit {
  readonly field: string;
  /** What roles, responses and the CLIs call it. Case, `_`, `-` and a unit such as `Ms` do not matter. */
  readonly mistakenAs?: readonly string[];
  /** Other fields that set the same limit. */
  readonly alternatives?: readonly string[];
}

export type Limits = readonly Limit[];

type Fields = Readonly<Record<string, unknown>>;

export const tokenLimits: Limits = [
  { field: 'policies', mistakenAs: ['token_policies', 'allowed_policies', 'policy'] },
  {
    field: 'ttl',
    mistakenAs: ['token_ttl', 'lease_duration', 'creation_ttl'],
    alternatives: ['lease', 'period'],
  },
  { field: 'explicit_max_ttl', mistakenAs: ['token_explicit_max_ttl', 'token_max_ttl', 'max_ttl'] },
  { field: 'period', mistakenAs: ['token_period'], alternatives: ['ttl'] },
  { field: 'num_uses', mistakenAs: ['token_num_uses', 'use_limit'] },
  { field: 'no_default_policy', mistakenAs: ['token_no_default_policy'] },
];

export const secretIdLimits: Limits = [
  { field: 'ttl', mistakenAs: ['secret_id_ttl', 'max_ttl', 'explicit_max_ttl'] },
  { field: 'num_uses', mistakenAs: ['secret_id_num_uses', 'use_limit'] },
  { field: 'cidr_list', mistakenAs: ['secret_id_bound_cidrs', 'bound_cidr_list', 'bound_cidrs'] },
  { field: 'token_bound_cidrs' },
];

export const certificateLimits: Limits = [
  { field: 'ttl', mistakenAs: ['max_ttl'], alternatives: ['not_after'] },
  { field: 'not_after', alternatives: ['ttl'] },
  { field: 'max_path_length' },
  { field: 'permitted_dns_domains' },
];

export const sshLimits: Limits = [
  { field: 'ttl', mistakenAs: ['max_ttl'] },
  { field: 'valid_principals', mistakenAs: ['principals'] },
  { field: 'critical_options', mistakenAs: ['default_critical_options', 'force_command', 'source_address'] },
];

/**
 * Rejects a limit that has the wrong name or is in the wrong argument, unless the request also has the right
 * field. It would be ignored, and the credential would get more permissions or a longer TTL than requested.
 * Other unknown fields pass, because a newer server may support them.
 */
export function checkLimits(limits: Limits, request: unknown, options?: unknown): void {
  const fields: Fields = Object(request);
  for (const { field, mistakenAs = [], alternatives = [] } of limits) {
    if ([field, ...alternatives].some(name => isSet(fields[name]))) continue;
    const names = [field, ...mistakenAs];
    const misnamed = findLimit(request, names);
    if (misnamed !== undefined)
      throw new InvalidInputError(`request.${misnamed}`, `has no effect here; use the field "${field}"`);
    const misplaced = findLimit(options, names);
    if (misplaced !== undefined)
      throw new InvalidInputError(
        `options.${misplaced}`,
        `has no effect here; pass "${field}" in the request`,
      );
  }
}

/** Rejects CIDR blocks for a token without a role, because only a role can bind a token to addresses. */
export function rejectBoundCidrs(request: unknown, argument = 'request'): void {
  const key = findLimit(request, ['token_bound_cidrs', 'bound_cidrs', 'cidr_list']);
  if (key === undefined) return;
  const advice = 'create the token with a token role that has "token_bound_cidrs"';
  throw new InvalidInputError(`${argument}.${key}`, `has no effect here; ${advice}`);
}

/** Returns the key under which one of these names restricts something. */
function findLimit(given: unknown, names: readonly string[]): string | undefined {
  const wanted = names.map(normalize);
  const entries = Object.entries(Object(given) as Fields);
  return entries.find(([key, value]) => wanted.includes(normalize(key)) && restricts(key, value))?.[0];
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/[_-]|(?:ms|seconds)$/g, '');
}

/** Servers treat an empty value like a missing one, so `policies: []` inherits all policies. */
function isSet(value: unknown): boolean {
  if (value === undefined || value === null || value === '') return false;
  return typeof value !== 'object' || value instanceof Date || Object.keys(value).length > 0;
}

/** Zero means unlimited, except for the path length of a CA. */
function restricts(key: string, value: unknown): boolean {
  const isZero = value === 0 || (typeof value === 'string' && /^0[smh]?$/.test(value));
  return isZero ? normalize(key) === 'maxpathlength' : value !== false && isSet(value);
}

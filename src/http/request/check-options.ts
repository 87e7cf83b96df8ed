import { durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { Call } from './call.ts';

/** Options that do harm when they are dropped, each with what to tell a caller where it cannot be obeyed. */
const refusals = {
  wrapTtl: 'this call cannot return a wrapping token; pass it to vault.read or vault.write instead',
  cas: 'this call cannot check and set; for secrets, use write or patch of a KV engine of version 2',
  planOnly: 'this call has no dry run, and would make the change; leave the option out to make it',
  version:
    'this call cannot select a version; in a KV engine of version 2, get takes "version" and delete "versions"',
  versions: 'this call would delete the whole secret; use delete or destroy of a KV engine of version 2',
} as const;

export type ProtectiveOption = keyof typeof refusals;

/** What other tools call these options. */
const spellings: { readonly [Name in ProtectiveOption]?: readonly string[] } = {
  wrapTtl: ['wrapTTL', 'wrap_ttl'],
  planOnly: ['dryRun'],
};

/** Throws if one of these options is set. For a call that cannot obey them: scripts run without a type check. */
export function refuseOptions(options: unknown, ...names: readonly ProtectiveOption[]): void {
  for (const name of names) {
    const given = nameIn(options, name);
    if (given !== undefined) throw new InvalidInputError(given, refusals[name]);
  }
}

/** Throws if an option that the call obeys is set only under the name that other tools have for it. */
export function refuseMisspelt(options: unknown, name: ProtectiveOption): void {
  const given = nameIn(options, name) ?? name;
  if (given !== name) throw new InvalidInputError(given, `has no effect; the option is called "${name}"`);
}

/** Throws if one of these options stands in the argument `where`, which is not the one for options. */
export function refuseMisplaced(where: string, argument: unknown, ...names: readonly string[]): void {
  for (const name of names) {
    if (isSet(argument, name))
      throw new InvalidInputError(
        `${where}.${name}`,
        'has no effect here; pass it with the options of the call',
      );
  }
}

/** Throws for such an option after the last argument of a method, where `vault.read(path, fields, options)` has it. */
export function refuseSurplus(surplus: unknown): void {
  if (surplus !== undefined) refuseMisplaced('last argument', surplus, 'wrapTtl', 'cas', 'planOnly');
}

/** The body of these routes is the caller's own data, whose fields can have any name. */
function storesBody({ route, params }: Call): boolean {
  const path = route.endsWith(' /{+path}') ? ` /${params?.['path']}` : route;
  return /\{\+kv1\}| \/+(?:v1\/)?(?:cubbyhole\/|sys\/wrapping\/wrap$)/.test(path);
}

/**
 * Throws if a request would drop an option. A method takes out the options that it obeys, and passes the rest on to its
 * request. So nobody obeys one that arrives here.
 */
export function checkProtectiveOptions(call: Call, writes: boolean): void {
  refuseMisspelt(call, 'wrapTtl');
  refuseMisplaced('query', call.query, 'wrapTtl', 'wrapTTL', 'wrap_ttl');
  if (writes) {
    refuseOptions(call, 'cas', 'planOnly');
    if (!storesBody(call)) refuseMisplaced('body', call.body, 'wrapTtl', 'planOnly');
  }
  if (call.wrapTtl === undefined) return;
  if (call.needs?.some(field => /^(?:data|auth)\b/.test(field))) refuseOptions(call, 'wrapTtl');
  // Servers take 0 for "do not wrap".
  if (durationMs(call.wrapTtl, 'wrapTtl') <= 0)
    throw new InvalidInputError('wrapTtl', 'must be greater than 0');
}

function nameIn(options: unknown, name: ProtectiveOption): string | undefined {
  return isSet(options, name) ? name : spellings[name]?.find(other => isSet(options, other));
}

function isSet(options: unknown, name: string): boolean {
  const value = (options as Readonly<Record<string, unknown>> | null | undefined)?.[name];
  return value !== undefined && value !== null && value !== false;
}

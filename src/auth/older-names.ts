import { type Duration, durationMs } from '../core/duration.ts';
import { InvalidInputError } from '../core/errors.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { withoutFields } from '../core/without-fields.ts';
import { restricts } from '../http/request/check-limits.ts';

export type OlderName =
  | 'policies'
  | 'bound_cidrs'
  | 'bound_cidr_list'
  | 'period'
  | 'ttl'
  | 'max_ttl'
  | 'explicit_max_ttl'
  | 'num_uses';

/** The older names of a role's settings, each with a function that gives equal settings the same value. */
const olderNames: Readonly<Record<OlderName, (value: unknown) => unknown>> = {
  policies: asSet,
  bound_cidrs: asNetworks,
  bound_cidr_list: asNetworks,
  period: asDuration,
  ttl: asDuration,
  max_ttl: asDuration,
  explicit_max_ttl: asDuration,
  num_uses: Number,
};

export const allOlderNames: readonly OlderName[] = Object.keys(olderNames) as OlderName[];

/**
 * Returns the body that writes a role or a user. A raw read has some settings under two names, and servers take the newer
 * one even if only the older was edited. So if the two differ, the older must still be what is stored, and is not sent.
 *
 * @param names - The older names that this kind of role has.
 * @param read - Returns the stored role, if there is one that the token may read.
 */
export async function withoutOlderNames<Body extends object>(
  body: Body,
  names: readonly OlderName[],
  read: () => Promise<Readonly<Record<string, unknown>> | undefined>,
): Promise<Body> {
  const fields = propertiesOf(body);
  const differs = (name: OlderName, newer: unknown): boolean =>
    olderNames[name](fields[name]) !== olderNames[name](newer ?? '');
  const conflicts = names.filter(name => {
    // A role that was read has a zero for a limit that it lacks. An empty list of policies is a restriction.
    const isSet = name === 'policies' ? Boolean(fields[name]) : restricts(name, fields[name]);
    const newer = fields[newerName(name)] ?? null;
    return isSet && newer !== null && differs(name, newer);
  });
  if (conflicts.length === 0) return body;
  const stored = await read();
  // An edit of the older name looks the same as a repeated edit of the newer one.
  const edited = conflicts.find(name => stored === undefined || differs(name, stored[newerName(name)]));
  if (edited === undefined) return withoutFields(body, conflicts);
  const newer = newerName(edited);
  throw new InvalidInputError(
    edited,
    `is an older name of "${newer}", and differs from it; pass only "${newer}"`,
  );
}

function newerName(name: OlderName): string {
  return name === 'bound_cidr_list' ? 'secret_id_bound_cidrs' : `token_${name}`;
}

function asSet(value: unknown): string {
  const names = String(value).toLowerCase().split(',');
  return [...new Set(names.map(name => name.trim()))].sort().join();
}

function asNetworks(value: unknown): string {
  return asSet(String(value).replaceAll(/(?<=\.\d+)\/32\b|\/128\b/g, ''));
}

function asDuration(value: unknown): unknown {
  try {
    return durationMs(value as Duration);
  } catch {
    return value;
  }
}

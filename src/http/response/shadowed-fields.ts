import { type Duration, durationMs } from '../../core/duration.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import { restricts } from '../request/check-limits.ts';
import { isReported } from '../request/check-request.ts';
import type { PreparedRequest } from '../request/prepare.ts';

/** The older names of a role's settings, each with a function that gives equal settings the same value. */
const olderNames: Readonly<Record<string, (value: unknown) => unknown>> = {
  policies: asSet,
  bound_cidrs: value => asSet(String(value).replaceAll(/(?<=\.\d+)\/32\b|\/128\b/g, '')),
  period: asDuration,
  ttl: asDuration,
  max_ttl: asDuration,
  explicit_max_ttl: asDuration,
  num_uses: Number,
};

/** Names such as `ttl` are common elsewhere too: they take effect for a new token or secret ID, and are data in KV. */
const rolePath = /\/(?:(?:roles?|users|certs)\/[^/]+|config)$/;
const namesOnAnyPath: readonly string[] = ['policies', 'period'];

/**
 * Warns if a role or user of any auth method was written with `policies` beside a different `token_policies`, or the
 * same for another older name. A read returns both names, and servers take the newer without a word.
 */
export function warnOfShadowedFields({ call, path }: PreparedRequest): void {
  if (call.body === undefined || !/^\/v1\/(?:.+\/)?auth\//.test(path) || call.route.includes('{+kv')) return;
  const fields = propertiesOf(call.body);
  for (const [name, comparable] of Object.entries(olderNames)) {
    if (!namesOnAnyPath.includes(name) && !rolePath.test(path)) continue;
    const [older, newer] = [fields[name], fields[`token_${name}`]];
    // A role that was read has a zero for a limit that it lacks. An empty list of policies is a restriction.
    const isSet = name === 'policies' ? Boolean(older) : restricts(name, older);
    if (!isSet || newer === undefined || newer === null || comparable(older) === comparable(newer)) continue;
    // A name that this kind of role never had, such as an AppRole's `ttl`, has caused a warning already.
    if (isReported(call.methodName, name)) continue;
    const problem = `"${name}" has no effect beside a different "token_${name}"; pass only "token_${name}"`;
    const message = `${describeRequest(call)}: ${problem}`;
    warnOnce(message, message);
  }
}

function asSet(value: unknown): string {
  const names = String(value).toLowerCase().split(',');
  return [...new Set(names.map(name => name.trim()))].sort().join();
}

function asDuration(value: unknown): unknown {
  try {
    return durationMs(value as Duration);
  } catch {
    return value;
  }
}

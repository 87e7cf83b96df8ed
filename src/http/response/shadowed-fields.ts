import { type Duration, durationMs } from '../../core/duration.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import type { PreparedRequest } from '../request/prepare.ts';

/** The older names of two settings of a role, each with a function that gives equal settings the same value. */
const olderNames: Readonly<Record<string, (value: unknown) => unknown>> = {
  policies: value =>
    [
      ...new Set(
        String(value)
          .toLowerCase()
          .split(',')
          .map(name => name.trim()),
      ),
    ]
      .sort()
      .join(),
  period: value => {
    try {
      return durationMs(value as Duration);
    } catch {
      return value;
    }
  },
};

/**
 * Warns if a role of any auth method was written with `policies` beside a different `token_policies`, or the same for
 * `period`. A read returns both names, and servers take the newer without a word.
 */
export function warnOfShadowedFields({ call, path }: PreparedRequest): void {
  if (call.body === undefined || !/^\/v1\/(?:.+\/)?auth\//.test(path) || call.route.includes('{+kv')) return;
  const fields = propertiesOf(call.body);
  for (const [name, comparable] of Object.entries(olderNames)) {
    const [older, newer] = [fields[name], fields[`token_${name}`]];
    // A token role that was read has a `period` of 0.
    if (!older || newer === undefined || newer === null || comparable(older) === comparable(newer)) continue;
    const problem = `"${name}" has no effect beside a different "token_${name}"; pass only "token_${name}"`;
    const message = `${describeRequest(call)}: ${problem}`;
    warnOnce(message, message);
  }
}

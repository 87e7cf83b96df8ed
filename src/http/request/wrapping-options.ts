import type { Duration } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { type OptionTable, wrongForm } from '../../core/options/table.ts';
import { writing } from './call-options.ts';
import type { CallOptions } from './route.ts';

export const wrappingOptions: OptionTable<CallOptions & { readonly ttl: Duration }> = {
  ttl: 'value',
  ...writing,
  [wrongForm]: () => {
    throw new InvalidInputError('ttl', 'must be passed in an object, such as { ttl: "5m" }');
  },
};

/** Returns the options of a method that always wraps, with its `ttl` as the `wrapTtl` of the request. */
export function wrapping<Options extends { readonly ttl: Duration }>(
  options: Options,
): Omit<Options, 'ttl'> & { readonly wrapTtl: string } {
  const { ttl, wrapTtl = ttl, ...rest } = { ...options } as Options & { readonly wrapTtl?: Duration };
  if (wrapTtl === undefined)
    throw new InvalidInputError('ttl', 'must say how long the wrapping token lives, such as "5m"');
  if (ttl !== undefined && ttl !== wrapTtl)
    throw new InvalidInputError('wrapTtl', 'differs from "ttl", which means the same here; pass one of them');
  return { ...(rest as Omit<Options, 'ttl'>), wrapTtl: String(wrapTtl) };
}

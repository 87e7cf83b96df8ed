import type { Facts } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { errorResponse } from '../wire/server-error.ts';

/** Rejects a new token with a policy that only the server may assign. The names must be sanitized. */
export function checkAssignable(policies: readonly string[], { openbao }: Facts): void {
  const reserved = policies.find(
    name => name === 'response-wrapping' || (name === 'control-group' && !openbao),
  );
  if (reserved !== undefined) throw errorResponse(`cannot assign policy ${goQuote(reserved)}`);
}

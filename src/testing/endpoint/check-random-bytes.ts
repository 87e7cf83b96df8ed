import type { Facts } from '../wire/flavor.ts';
import { errorResponse } from '../wire/server-error.ts';

/** Rejects a number of random bytes that is outside the server's limits. */
export function checkRandomBytes(count: number, { openbao, vault2 }: Facts): void {
  const name = openbao ? "'bytes'" : '"bytes"';
  const max = vault2 ? 10_485_760 : 131_072;
  if (count < 1) throw errorResponse(`${name} cannot be less than 1`);
  if (count > max) throw errorResponse(`${name} ${vault2 ? 'must' : 'should'} be less than ${max}`);
}

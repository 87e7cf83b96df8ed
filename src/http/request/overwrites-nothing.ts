import type { PreparedRequest } from './prepare.ts';

const lookupsAndRenewals =
  /^\/v1\/(?:(?:auth\/token|sys\/(?:leases|wrapping))\/(?:lookup|renew)|sys\/capabilities)/;
const transitOperations = /^POST \/\{\+transit\}\/(?:encrypt|decrypt|rewrap|sign|verify|hmac)\//;

/**
 * Returns whether a request does no harm if it is processed late, as by a node that resumes after a freeze. Being
 * idempotent is not enough, because a late write would undo a newer one.
 */
export function overwritesNothing({ writes, path, route }: PreparedRequest): boolean {
  return !writes || lookupsAndRenewals.test(path) || transitOperations.test(route);
}

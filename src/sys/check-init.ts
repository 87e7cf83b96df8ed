import { checkInteger } from '../core/check-number.ts';
import { InvalidInputError } from '../core/errors.ts';
import type { InitRequest } from './routes.ts';

/**
 * Throws for an init request that the server would reject. Checks only the number of PGP keys; `initCluster`
 * checks their content too.
 */
export function checkInit(request: InitRequest): void {
  checkScheme(request, 'secret', 'pgp_keys');
  checkScheme(request, 'recovery', 'recovery_pgp_keys');
}

function checkScheme(
  request: InitRequest,
  kind: 'secret' | 'recovery',
  keysName: 'pgp_keys' | 'recovery_pgp_keys',
): void {
  const { [`${kind}_shares` as const]: shares, [`${kind}_threshold` as const]: threshold } = request;
  const keys = request[keysName];
  if (shares !== undefined || threshold !== undefined) {
    if (kind === 'recovery' && shares === 0 && (threshold === 0 || threshold === undefined)) return;
    checkInteger(`${kind}_shares`, shares, { min: 1, max: 255 });
    checkInteger(`${kind}_threshold`, threshold, { min: 1, max: 255 });
    if ((threshold as number) > (shares as number)) {
      throw new InvalidInputError(`${kind}_threshold`, `${threshold} is more than the ${shares} shares`);
    }
    if (threshold === 1 && shares !== 1) {
      throw new InvalidInputError(`${kind}_threshold`, 'must be at least 2 when there are several shares');
    }
  }
  if (keys !== undefined && keys.length > 0 && keys.length !== shares) {
    throw new InvalidInputError(
      keysName,
      `has ${keys.length} keys for ${String(shares)} shares; pass one key for each share`,
    );
  }
}

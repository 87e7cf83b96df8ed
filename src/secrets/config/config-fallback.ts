import type { Clock } from '../../core/clock.ts';
import { InvalidInputError, isVaultError, VaultError } from '../../core/errors.ts';
import { waitAtMost } from '../../core/wait.ts';
import { isOutage, patienceMs } from '../cache/outage.ts';
import { isRecord, type Layer } from './merge-layers.ts';

/** Returns the reason to use a fallback in place of this read, if there is one. The rules are those of the cache. */
export async function outageOf(read: Promise<unknown>, clock: Clock): Promise<unknown> {
  try {
    if (await waitAtMost(patienceMs, read, { clock })) return undefined;
    return new VaultError('TIMEOUT', `loadConfig: no answer within ${patienceMs} ms`, { retryable: true });
  } catch (error) {
    return isOutage(error) ? error : undefined;
  }
}

export async function readFallback(fallback: unknown): Promise<Layer[]> {
  try {
    const value: unknown = await (typeof fallback === 'function' ? fallback() : fallback);
    if (isRecord(value)) return [{ secret: 'fallback', value }];
  } catch (error) {
    if (isVaultError(error)) throw error; // others may quote a value
  }
  throw new InvalidInputError('fallback', 'must return an object, and not throw');
}

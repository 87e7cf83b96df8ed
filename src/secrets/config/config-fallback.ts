import { InvalidInputError, isVaultError } from '../../core/errors.ts';
import { isRecord } from '../../core/json.ts';
import { allowsFallback, type Outage, type RunningRead } from '../cache/outage.ts';
import type { Layer } from './merge-layers.ts';

/**
 * Returns the reason to use a fallback in place of this read, if there is one. The rules are those of the
 * cache.
 */
export async function reasonToFallBack(
  outage: Outage,
  read: RunningRead,
  signal: AbortSignal | undefined,
): Promise<unknown> {
  try {
    return await outage.wait(read, signal);
  } catch (error) {
    if (allowsFallback(error)) return error;
    throw error;
  }
}

export async function readFallback(fallback: unknown): Promise<Layer[]> {
  try {
    const value: unknown = await (typeof fallback === 'function' ? fallback() : fallback);
    if (isRecord(value)) return [{ secret: 'fallback', value }];
  } catch (error) {
    if (isVaultError(error)) throw error; // Other errors may quote a secret value.
  }
  throw new InvalidInputError('fallback', 'must return an object, and not throw');
}

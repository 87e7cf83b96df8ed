import type { Call } from '../../endpoint/engine.ts';
import { autoRotated } from './new-key.ts';
import { putKey, storedKey, type TransitKey } from './transit-key.ts';

/** The key of a request, rotated if that is due. */
export function findKey(
  { storage, core }: Pick<Call, 'storage' | 'core'>,
  name: string,
): TransitKey | undefined {
  const stored = storedKey(storage, name);
  if (stored === undefined) return undefined;
  const key = autoRotated(stored, core.now(), core.random);
  if (key !== stored) putKey(storage, key);
  return key;
}

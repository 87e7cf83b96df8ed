import { isVaultError } from '../../core/errors.ts';
import { isKeyStore } from './key-store.ts';

/** Marks a store whose `prepare` only reserves disk space. That of another store may send requests or ask people. */
export const reservesSpace: unique symbol = Symbol.for('@org/vault-lifecycle/reserves-space');

/** Reserves the space of a key file that is given as `onKeys`, before the keys are made. */
export async function reserveSpace(onKeys: unknown): Promise<void> {
  if (!isKeyStore(onKeys) || !(reservesSpace in onKeys)) return;
  try {
    await onKeys.prepare();
  } catch (error) {
    // Whether a file that exists is in the way is decided when the keys are saved.
    if (!isVaultError(error) || error.name !== 'KeysExistError') throw error;
  }
}

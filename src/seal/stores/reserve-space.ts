import { isVaultError } from '../../core/errors.ts';
import { isKeyStore } from './key-store.ts';

/**
 * Tags a store whose `prepare` only reserves disk space. In other stores, `prepare` may send requests or
 * prompt people.
 */
export const reservesSpace: unique symbol = Symbol.for('@org/vault-lifecycle/reserves-space');

/** Reserves the space of a key file that is given as `onKeys`, before the keys are generated. */
export async function reserveSpace(onKeys: unknown): Promise<void> {
  if (!isKeyStore(onKeys) || !(reservesSpace in onKeys)) return;
  try {
    await onKeys.prepare();
  } catch (error) {
    // Whether an existing file is a conflict is decided when the keys are saved.
    if (!isVaultError(error) || error.name !== 'KeysExistError') throw error;
  }
}

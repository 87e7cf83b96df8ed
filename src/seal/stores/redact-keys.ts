import { messageOf } from '../../core/is-error.ts';
import type { ClusterKeys } from './key-store.ts';

/**
 * Returns the message of a store's error with the keys redacted. Other libraries may quote the data that they
 * failed to write.
 */
export function redactKeys(error: unknown, ...sets: readonly ClusterKeys[]): string {
  let message = messageOf(error);
  for (const secret of sets.flatMap(keys => Object.values(keys).flat())) {
    if (secret) message = message.replaceAll(secret, '[not shown]');
  }
  return message;
}

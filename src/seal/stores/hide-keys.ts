import { messageOf } from '../../core/is-error.ts';
import type { ClusterKeys } from './key-store.ts';

/** What a store failed with, without the keys: errors of other libraries may quote what they were asked to write. */
export function hideKeys(error: unknown, keys: ClusterKeys): string {
  let message = messageOf(error);
  for (const secret of Object.values(keys).flat()) {
    if (secret) message = message.replaceAll(secret, '[not shown]');
  }
  return message;
}

import type { LogicalRequest } from '../endpoint/logical-request.ts';
import { checkedStorage, type KeyCheck } from '../storage/checked-storage.ts';
import type { Storage } from '../storage/storage.ts';
import type { Facts } from '../wire/flavor.ts';
import { multiErrorResponse } from '../wire/server-error.ts';

/** In a decoded path, this stands for itself or for bytes that are not UTF-8. */
const replacement = '\uFFFD';

/**
 * Makes a mount's storage reject the names in a request's path that a server's storage rejects. Other requests are not
 * checked, because the fake has keys where servers store a hash, such as for a role ID or a failed login.
 */
export function withKeyChecks(
  storage: Storage,
  request: LogicalRequest,
  target: string,
  facts: Facts,
): Storage {
  const { mount, path, token } = request;
  const holdsSecrets = mount.type === 'kv' || mount.type.endsWith('cubbyhole');
  const isKv2 = mount.type === 'kv' && mount.options?.['version'] === '2';
  // KV v2 encrypts its keys, so the storage never sees their dots.
  if (!facts.openbao && !isKv2 && token !== undefined && path.includes('..'))
    return checkedStorage(storage, rejectDots(request, holdsSecrets));
  if (holdsSecrets && path.includes(replacement) && !hasUtf8Path(target))
    return checkedStorage(storage, rejectInvalidUtf8(isKv2));
  return storage;
}

function rejectDots({ operation }: LogicalRequest, holdsSecrets: boolean): KeyCheck {
  return (key, access) => {
    if (!key.includes('..')) return key;
    // The write of a secret fails in its existence check, whose error the server hides.
    if (holdsSecrets && operation === 'update') throw multiErrorResponse('internal error');
    const context = holdsSecrets && access === 'get' ? 'read failed: ' : '';
    throw multiErrorResponse(`${context}relative paths not supported`, 400);
  };
}

function rejectInvalidUtf8(isKv2: boolean): KeyCheck {
  return (key, access) => {
    if (!key.includes(replacement)) return key;
    // A read must not find the secret whose name has a real replacement character. No name has a NUL.
    if (access === 'get' || access === 'list') return key.replaceAll(replacement, '\0');
    if (isKv2) throw multiErrorResponse('string field contains invalid UTF-8');
    throw multiErrorResponse(
      `${access === 'put' ? 'failed to write: ' : ''}key contains invalid UTF-8 characters`,
    );
  };
}

function hasUtf8Path(target: string): boolean {
  try {
    decodeURIComponent(target.replace(/\?.*/s, ''));
    return true;
  } catch {
    return false;
  }
}

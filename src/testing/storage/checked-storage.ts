import type { Json } from '../wire/json.ts';
import type { Storage } from './storage.ts';

/** Returns the key to use for an access, or throws if the server's storage rejects it. */
export type KeyCheck = (key: string, access: 'get' | 'put' | 'delete' | 'list') => string;

/** A view of a storage that passes every key through a check. */
export function checkedStorage(storage: Storage, check: KeyCheck): Storage {
  return {
    get: <T extends Json>(key: string) => storage.get<T>(check(key, 'get')),
    put: (key, value) => storage.put(check(key, 'put'), value),
    delete: key => storage.delete(check(key, 'delete')),
    list: prefix => storage.list(check(prefix, 'list')),
    keys: prefix => storage.keys(check(prefix, 'list')),
    deletePrefix: prefix => storage.deletePrefix(check(prefix, 'delete')),
    below: prefix => checkedStorage(storage.below(prefix), check),
  };
}

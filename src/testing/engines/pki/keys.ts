import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import { listPageWithInfo } from '../list-page.ts';
import { findIssuer } from './issuers.ts';

/** The first key of a mount becomes its default. */
export function saveKey(storage: Storage, id: string, pem: string, name?: string): void {
  if (storage.list('key/').length === 0) storage.put('default-key', id);
  storage.put(`key/${id}`, pem);
  if (name) storage.put(`key-name/${name.trim()}`, id);
}

export function deleteKeys(storage: Storage): void {
  storage.deletePrefix('key/');
  storage.deletePrefix('key-name/');
}

export function listKeys(call: Call<{ readonly after?: string; readonly limit?: number }>): LogicalResponse {
  const { storage } = call;
  // Snapshots from before 0.6.0 name no default key.
  const defaultId = storage.get('default-key') ?? findIssuer(storage)?.keyId;
  return listPageWithInfo(call, storage.list('key/'), id => ({
    is_default: id === defaultId,
    key_name: storage.list('key-name/').find(name => storage.get(`key-name/${name}`) === id) ?? '',
  }));
}

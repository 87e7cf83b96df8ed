import { InvalidInputError } from '../core/errors.ts';
import { matches, wildcardsOf } from '../hcl/path-pattern.ts';
import type { AuditLogEntry } from './entry.ts';
import { fullPath, pathInMount } from './request-facts.ts';

export type EntryTest = (entry: AuditLogEntry) => boolean;

/** Matches as a policy does. A secret of KV version 2 also matches without `data/`, as the CLI names it. */
export function pathFilter(where: string, pattern: string): EntryTest {
  if (typeof pattern !== 'string' || /^\/?$|^\/v1\/|^\s|\s$|\*.|\+\*/.test(pattern)) {
    throw new InvalidInputError(
      where,
      'must be a path as in a policy, such as "secret/data/+/db" or "secret/data/pay/*"; "*" works only at the end',
    );
  }
  const wildcards = wildcardsOf(pattern.replace(/^\//, ''));
  const [fixedStart = ''] = wildcards.path.split('+');
  const covers = (path: string): boolean =>
    path.startsWith(fixedStart) && matches(wildcards, path.split('/'));
  return entry => {
    const path = fullPath(entry);
    if (covers(path)) return true;
    const inKv = entry.request.mount_type === 'kv' ? pathInMount(entry) : '';
    return inKv.startsWith('data/') && covers(path.slice(0, -inKv.length) + inKv.slice('data/'.length));
  };
}

import { InvalidInputError } from '../core/errors.ts';
import { matches, wildcardsOf } from '../hcl/path-pattern.ts';
import type { AuditLogEntry } from './entry.ts';
import { fullPath, isWrite, pathInMount } from './entry-predicates.ts';

export type EntryPredicate = (entry: AuditLogEntry) => boolean;

/** The prefixes that KV v2 puts between the mount and the name of a secret. */
const readPrefix = /^(?:data|subkeys|(?:detailed-)?metadata)\//;
const writePrefix = /^(?:data|metadata|(?:un)?delete|destroy)\//;

/**
 * Returns a predicate that matches the path of an entry as a policy does. A KV v2 path also matches without
 * `data/` or `metadata/`, which is how the CLI spells it. Any write to a secret also matches its `data/`
 * path, because `destroy/` and `metadata/` remove the same values.
 */
export function pathFilter(where: string, pattern: string): EntryPredicate {
  if (typeof pattern !== 'string' || /^\/?$|^\/?v1\/|:\/\/|^\s|\s$|\*.|\+\*/.test(pattern)) {
    throw new InvalidInputError(
      where,
      'must be a path as in a policy, such as "secret/data/+/db" or "secret/data/pay/*", without the address and "v1/"; "*" works only at the end',
    );
  }
  const wildcards = wildcardsOf(pattern.replace(/^\//, ''));
  const [fixedStart = ''] = wildcards.path.split('+');
  const covers = (path: string): boolean =>
    path.startsWith(fixedStart) && matches(wildcards, path.split('/'));
  return entry => {
    const path = fullPath(entry);
    if (covers(path)) return true;
    // An old mount keeps the type `generic` when it is upgraded to KV v2. Older versions of Vault log no
    // mount type.
    const { mount_type: type = 'kv' } = entry.request;
    const inKv = type === 'kv' || type === 'generic' ? pathInMount(entry) : '';
    const kvPrefix = isWrite(entry) ? writePrefix : readPrefix;
    if (!kvPrefix.test(inKv)) return false;
    const [mount, name] = [path.slice(0, -inKv.length), inKv.replace(kvPrefix, '')];
    return covers(mount + name) || (isWrite(entry) && covers(`${mount}data/${name}`));
  };
}

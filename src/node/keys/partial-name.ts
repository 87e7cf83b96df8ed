import { basename } from 'node:path';

/**
 * Returns whether this is the name of a temporary file for `path`. For `keys`, it matches
 * `keys.<attempt>.partial` but not `keys.prod.<attempt>.partial`.
 */
export function isPartialOf(path: string, name: string): boolean {
  const own = basename(path);
  return name.startsWith(own) && /^(?:\.[^.]+)?\.partial$/.test(name.slice(own.length));
}

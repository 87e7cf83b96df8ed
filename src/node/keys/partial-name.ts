import { randomBytes } from 'node:crypto';
import { basename } from 'node:path';

/**
 * Returns whether this is the name of a temporary file for `path`. For `keys`, it matches
 * `keys.<attempt>.partial` but not `keys.prod.<attempt>.partial`.
 */
export function isPartialOf(path: string, name: string): boolean {
  const own = basename(path);
  return name.startsWith(own) && /^(?:\.[^.]+)?\.partial$/.test(name.slice(own.length));
}

/** Returns an unused name for a temporary key file. On Windows, a deleted name can stay taken while a scanner reads it. */
export function newPartialName(path: string): string {
  return `${path}.${process.pid}-${randomBytes(6).toString('hex')}.partial`;
}

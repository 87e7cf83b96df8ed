import { basename } from 'node:path';

/** Returns whether a run for `path` left this name: `keys.<attempt>.partial`, but not `keys.prod.<attempt>.partial`. */
export function isPartialOf(path: string, name: string): boolean {
  const own = basename(path);
  return name.startsWith(own) && /^(?:\.[^.]+)?\.partial$/.test(name.slice(own.length));
}

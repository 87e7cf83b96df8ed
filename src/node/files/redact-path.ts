import { existsSync } from 'node:fs';
import { annotateError } from '../../core/annotate-error.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectKeyMaterial } from '../../core/key-material.ts';
import { describeDenial } from './permission-model.ts';

/** Matches strings that look like a path and not like a credential. */
const pathLike = /^(?:~|\.\.?|[A-Za-z]:)[\\/]|^\\\\|^(?:\/[a-z0-9._-]+)+\/?$|^[\w -]+\.[a-z]{2,5}$/;
const knownFileType = /^[\p{L}\p{M}\p{N} ./\\_-]+\.(?:age|asc|gz|json|log|pem|snap|txt)$/u;

/**
 * Returns a path in a form that is safe to show in an error. People sometimes pass a credential instead of
 * the path of its file, so the string is shown only if it is certainly a path: it looks like one, it exists,
 * or its first folder exists.
 */
export function redactPath(path: string): string {
  if (!isCertainlyPath(path)) return '(name not shown, it may be a credential)';
  // A terminal would print the rest of the message over the path after a carriage return.
  return path.replaceAll(/[\0-\x1f]/g, character => JSON.stringify(character).slice(1, -1));
}

/** Rejects a key in place of a path to create, which would appear on disk and in reports. */
export function rejectKeyAsPath(where: string, path: string): void {
  if (typeof path === 'string' && !isCertainlyPath(path))
    rejectKeyMaterial(where, path, 'pass a path, or put "./" before it if it is one');
}

/** Returns a path if it is a string. For any other value, `node:path` would throw a bare `TypeError`. */
export function checkPath(where: string, path: string): string {
  if (typeof path !== 'string') throw new InvalidInputError(where, 'must be a path, as a string');
  return path;
}

function isCertainlyPath(path: string): boolean {
  const [firstFolder] = /^[\\/]?[^\\/]+(?=[\\/])/.exec(path) ?? [path];
  return pathLike.test(path) || knownFileType.test(path) || exists(path) || exists(firstFolder);
}

function exists(path: string): boolean {
  try {
    return existsSync(path);
  } catch {
    // Node's permission model throws for a path outside the allowed folders.
    return false;
  }
}

/** Returns a copy of a file system error that has its code, but not the path that Node includes. */
export function withoutPath(error: unknown): Error {
  const { code = 'unknown failure', syscall } = error as { code?: string; syscall?: string };
  return annotateError(new Error(describeDenial(error) ?? code), {
    code,
    ...(syscall !== undefined && { syscall }),
  });
}

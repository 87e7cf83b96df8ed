import { existsSync } from 'node:fs';

/** How paths begin or look, and credentials do not. */
const pathLike = /^(?:~|\.\.?|[A-Za-z]:)[\\/]|^\\\\|^(?:\/[a-z0-9._-]+)+\/?$|^[\w -]+\.[a-z]{2,5}$/;

/**
 * A path as an error may repeat it. People pass a credential where its file belongs, so only what is a path for
 * certain is shown: it looks like one, or it exists, or its first folder does.
 */
export function shownPath(path: string): string {
  const [firstFolder] = /^[\\/]?[^\\/]+(?=[\\/])/.exec(path) ?? [path];
  const certain = pathLike.test(path) || existsSync(path) || existsSync(firstFolder);
  return certain ? path : '(name not shown, it may be a credential)';
}

/** An error of the file system with its code and without the path that Node puts into it. */
export function withoutPath(error: unknown): Error {
  const { code = 'unknown failure', syscall } = error as { code?: string; syscall?: string };
  return Object.assign(new Error(code), { code }, syscall !== undefined && { syscall });
}

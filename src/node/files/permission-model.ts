import { annotateError } from '../../core/annotate-error.ts';

/** Describes a call that Node's permission model has denied, with the remedy. It never includes a path. */
export function describeDenial(error: unknown): string | undefined {
  const {
    code,
    message = '',
    permission,
  } = error as { code?: string; message?: string; permission?: string };
  if (code !== 'ERR_ACCESS_DENIED') return undefined;
  const denies = `${code}, Node's permission model denies`;
  if (permission === 'FileSystemRead' || permission === 'FileSystemWrite')
    return `${denies} this path; pass its folder to --allow-fs-read and --allow-fs-write`;
  // Node names the call only in its message.
  const [call] = /\b(?:fsync|fchmod|fchown)\b/.exec(message) ?? [];
  const what = call === undefined ? 'this operation' : `${call}, and no --allow flag permits it`;
  return `${denies} ${what}; run this program without --permission`;
}

/** Adds the remedy to an error of the permission model, for callers that pass Node's errors on. */
export function explainDenial(cause: unknown): unknown {
  const message = describeDenial(cause);
  if (message === undefined) return cause;
  const { code, permission } = cause as { code: string; permission?: string };
  return annotateError(new Error(message, { cause }), { code, permission });
}

import { InvalidInputError } from '../../core/errors.ts';

/** The option that all login methods share. */
export interface MountOption {
  /** The path below `auth/` where the method is mounted. Default: the name of the method. */
  readonly mount?: string | undefined;
}

/** Returns `value` if it is a string that is not empty. */
export function requiredText(where: string, value: unknown): string {
  if (typeof value === 'string' && value !== '') return value;
  throw new InvalidInputError(where, 'must be a non-empty string');
}

/** Like {@link requiredText}, but also accepts `undefined`. */
export function optionalText(where: string, value: unknown): string | undefined {
  return value === undefined ? undefined : requiredText(where, value);
}

/** Returns the mount of a method. A trailing slash, as in the server's list of auth methods, is ignored. */
export function mountOf(method: string, options: MountOption): string {
  return optionalText('mount', options.mount)?.replace(/\/$/, '') ?? method;
}

import { InvalidInputError } from '../../core/errors.ts';

/** The credentials in a URL. */
export interface Userinfo {
  readonly username: string;
  readonly password: string;
}

export const encodingAdvice = 'percent-encode "%", "/", "?", "#" and "@" in its user name and password';

/** Returns the decoded credentials of a URL, if it has any. The error does not include them. */
export function userinfoOf({ username, password }: URL, where: string): Userinfo | undefined {
  if (username === '' && password === '') return undefined;
  try {
    return { username: decodeURIComponent(username), password: decodeURIComponent(password) };
  } catch {
    throw new InvalidInputError(where, `is not a URL; ${encodingAdvice}`);
  }
}

export function basicAuthorization({ username, password }: Userinfo): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString('base64')}`;
}

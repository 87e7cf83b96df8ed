/**
 * Matches the server's message for a wrong password, at a login or a renewal. The status cannot be used,
 * because it is the same when the directory is unreachable.
 */
export const wrongPassword: Readonly<Record<PasswordType, RegExp>> = {
  userpass: /invalid username or password|invalid credentials/,
  ldap: /failed to bind as user|invalid credentials/,
  radius: /access denied by the authentication server/,
  // E0000004 is Okta's code for a wrong name or password.
  okta: /E0000004|authentication failed|multi-factor authentication/i,
};

export type PasswordType = 'userpass' | 'ldap' | 'radius' | 'okta';

/**
 * Returns the delay after a password's rejections in a row: 16, 32 and then 64 minutes.
 *
 * By default, a server locks a user at the fifth failure, from any client, without a pause of 15 minutes. For that, two
 * replicas would need two delays of at most 30 minutes in a row, and four replicas one of at most 60.
 */
export function passwordDelayMs(rejections: number): number {
  return 960_000 * 2 ** Math.min(rejections - 1, 2);
}

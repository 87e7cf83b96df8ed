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

/** By default, a server forgets a user's failed logins after 15 minutes without one. This is a minute more. */
export const lockoutResetMs = 960_000;

/** What the database engine would do to a user of a real database. */
export type DatabaseUserChange = {
  /** `database/`. */
  readonly mount: string;
  readonly connection: string;
  /** `undefined` when the password of the connection's own user is rotated. */
  readonly role: string | undefined;
  readonly username: string;
  /** The statements of the role, filled in. Empty where a real plugin would use its own. */
  readonly statements: readonly string[];
} & DatabaseUserAction;

export type DatabaseUserAction =
  | { readonly type: 'create'; readonly password: string; readonly expiresAt: Date }
  | { readonly type: 'renew'; readonly expiresAt: Date }
  | { readonly type: 'rotate'; readonly password: string }
  | { readonly type: 'revoke' };

export type DatabaseListener = (change: DatabaseUserChange) => void;

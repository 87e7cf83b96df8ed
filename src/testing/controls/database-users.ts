/** A change that the database secrets engine would make to a user in a real database. */
export type DatabaseUserChange = {
  /** The mount path, such as `database/`. */
  readonly mount: string;
  readonly connection: string;
  /** The name of the role, or `undefined` when the connection's root credentials are rotated. */
  readonly role: string | undefined;
  readonly username: string;
  /**
   * The role's statements, with their placeholders filled in. It is empty if a real plugin would use its
   * default statements.
   */
  readonly statements: readonly string[];
} & DatabaseUserAction;

export type DatabaseUserAction =
  | { readonly type: 'create'; readonly password: string; readonly expiresAt: Date }
  | { readonly type: 'renew'; readonly expiresAt: Date }
  | { readonly type: 'rotate'; readonly password: string }
  | { readonly type: 'revoke' };

export type DatabaseListener = (change: DatabaseUserChange) => void;

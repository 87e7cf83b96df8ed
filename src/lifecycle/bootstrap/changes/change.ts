/** One thing that a bootstrap creates or changes. Contains no secret. */
export interface BootstrapChange {
  readonly action: 'create' | 'update' | 'revoke';
  /** Later versions may have more kinds. */
  readonly kind:
    | 'cluster'
    | 'member'
    | 'autopilot'
    | 'audit'
    | 'mount'
    | 'auth'
    | 'policy'
    | 'role'
    | 'secret-id'
    | 'root-token'
    | (string & {});
  /** Such as `node2`, `secret/` or `approle/shop`. Empty for what a cluster has only once. */
  readonly name: string;
  /**
   * The fields that differ, by Vault's names. Durations are seconds, and what may be secret is `(hidden)`. `from` is
   * missing if there is no old value, or if it could not be read.
   */
  readonly fields: Readonly<Record<string, { readonly from?: unknown; readonly to: unknown }>>;
}

export type Subject = Pick<BootstrapChange, 'kind' | 'name'>;
export type Fields = BootstrapChange['fields'];

/** A difference that a bootstrap cannot remove. */
export interface Conflict extends Omit<BootstrapChange, 'action'> {
  /** True if a run throws because of it. Otherwise it goes on, and has the message in `nextSteps`. */
  readonly stopsRun: boolean;
  readonly message: string;
}

/** The path of a mount or a device, as servers list it. */
export function slashed(path: string): string {
  return `${path.replace(/^\/+|\/+$/g, '')}/`;
}

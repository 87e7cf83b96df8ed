/** One resource that a bootstrap creates or changes. It contains no secret. */
export interface BootstrapChange {
  readonly action: 'create' | 'update' | 'revoke';
  /** The type of the resource. Later versions may add more. */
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
  /**
   * The name of the resource, such as `node2`, `secret/` or `approle/shop`. It is empty for those that a
   * cluster has only one of.
   */
  readonly name: string;
  /**
   * The fields that differ, under Vault's names. Durations are in seconds, and values that may be secret are
   * shown as `(hidden)`. `from` is missing if there is no old value, or if it could not be read.
   */
  readonly fields: Readonly<Record<string, { readonly from?: unknown; readonly to: unknown }>>;
}

export type Subject = Pick<BootstrapChange, 'kind' | 'name'>;
export type Fields = BootstrapChange['fields'];

/** A difference from the plan that a bootstrap cannot resolve. */
export interface Conflict extends Omit<BootstrapChange, 'action'> {
  /**
   * True if a run throws because of it. Otherwise the run continues, and lists the message in `nextSteps`. A
   * run that throws may already have applied other changes.
   */
  readonly stopsRun: boolean;
  readonly message: string;
}

/** A reason to apply nothing of the plan. A dry run lists it as a conflict. */
export type Refusal = Pick<Conflict, 'kind' | 'name' | 'message'>;

/** Returns the path of a mount or an audit device as servers list it, with one trailing slash. */
export function slashed(path: string): string {
  return `${path.replace(/^\/+|\/+$/g, '')}/`;
}

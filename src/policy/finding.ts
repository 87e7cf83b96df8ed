import type { Grants } from './grants.ts';
import type { BlockAccess } from './read-policy.ts';

/** A problem that `lintPolicy` found in a policy, such as a block that does not do what it appears to. */
export interface PolicyFinding {
  /**
   * The lint rule that reported the finding. Later versions may add rules.
   *
   * - `refused`: the server would reject the policy.
   * - `hidden-list`: a `list` does not cover its top folder on Vault.
   * - `too-broad`: a path has a wildcard such as `sys/*`.
   * - `escalation`: a token could grant permissions that it does not have.
   * - `unreachable`: a block allows nothing, for example because of a `v1/` prefix.
   * - `deny-overridden`: a `deny` loses to a pattern with higher priority.
   * - `kv-prefix`: a path is for the wrong KV version, or has `list` on `data/`.
   * - `missing-sudo`: a root-protected path lacks `sudo`.
   * - `missing-update`: a path on which every write is an update has only `create`.
   * - `literal-star`: a parameter's value `"*"` matches only a star. Write `[]` for any value.
   * - `incomplete`: the policy is too complex, so some rules were not applied to all blocks. It is always an error.
   */
  readonly rule:
    | 'refused'
    | 'hidden-list'
    | 'too-broad'
    | 'escalation'
    | 'unreachable'
    | 'deny-overridden'
    | 'kv-prefix'
    | 'missing-sudo'
    | 'missing-update'
    | 'literal-star'
    | 'incomplete'
    | (string & {});
  /** `error` means that the block does not work as written. `warning` means that it may be intended. */
  readonly severity: 'error' | 'warning';
  /** The path of the block. It is empty if the finding concerns the entire policy. */
  readonly path: string;
  /** The line number, starting at 1. It is 0 in a JSON policy. */
  readonly line: number;
  /** A description of the problem, and what to write instead. */
  readonly message: string;
}

/** A secrets engine, as `vault.sys.mounts.list()` describes it. */
export interface PolicyMount {
  readonly type: string;
  readonly options?: Readonly<Record<string, unknown>> | null | undefined;
}

export type Product = 'openbao' | 'vault';

export interface LintContext {
  readonly product: Product | undefined;
  readonly grants: Grants;
  /** Each path ends with `/`. KV mounts have the type `kv-v1` or `kv-v2`. */
  readonly mounts: readonly { readonly path: string; readonly type: string }[] | undefined;
}

export type Problem = Pick<PolicyFinding, 'rule' | 'severity' | 'message'>;

export type LintRule = (block: BlockAccess, context: LintContext) => Problem | undefined;

import type { Grants } from './grants.ts';
import type { PolicyBlock } from './read-policy.ts';

/** A block of a policy that does not do what it seems to. */
export interface PolicyFinding {
  /** Later versions may have more rules. */
  readonly rule:
    | 'refused'
    | 'hidden-list'
    | 'too-broad'
    | 'escalation'
    | 'unreachable'
    | 'deny-overridden'
    | 'kv-prefix'
    | 'missing-sudo'
    | (string & {});
  /** `error`: the block does not work as written. `warning`: it may be intended. */
  readonly severity: 'error' | 'warning';
  /** Empty if the finding is about the whole text. */
  readonly path: string;
  /** From 1. It is 0 in a JSON policy. */
  readonly line: number;
  /** What happens, and what to write instead. */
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
  /** Paths end with `/`. Types of KV are `kv-v1` and `kv-v2`. */
  readonly mounts: readonly { readonly path: string; readonly type: string }[] | undefined;
}

export type Problem = Pick<PolicyFinding, 'rule' | 'severity' | 'message'>;

export type LintRule = (block: PolicyBlock, context: LintContext) => Problem | undefined;

import type { HclPlain } from '../../hcl/decode-hcl.ts';

/** What a policy can allow. */
export type Capability =
  | 'create'
  | 'read'
  | 'update'
  | 'delete'
  | 'list'
  | 'scan'
  | 'patch'
  | 'sudo'
  | 'subscribe'
  | 'recover'
  | 'deny';

/** Allowed or denied values by parameter, in lower case. An empty list means any value. */
export type ParameterRules = ReadonlyMap<string, readonly HclPlain[]>;

/** The content of a `path` block. */
export interface Permissions {
  readonly capabilities: ReadonlySet<Capability>;
  readonly minWrappingSeconds: number;
  readonly maxWrappingSeconds: number;
  readonly allowedParameters: ParameterRules | undefined;
  readonly deniedParameters: ParameterRules | undefined;
  readonly requiredParameters: readonly string[];
  /** 0: no limit. */
  readonly paginationLimit: number;
  /** The template of `list_scan_response_keys_filter_path`. */
  readonly keysFilter?: string | undefined;
  /** What a control group must approve first. */
  readonly controlled?: ReadonlySet<string>;
  /** When the block expires. */
  readonly expiresMs: number | undefined;
}

/** One `path` block. `name` is its path as written, including templates. */
export interface PathBlock extends Permissions {
  readonly name: string;
}

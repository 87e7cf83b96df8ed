/** Parses policies and decides by them exactly as the servers do. It must not know tokens, storage or HTTP. */

export type { Verdict } from './acl-rule.ts';
export { buildAcl, type PolicyAcl, parsePolicy } from './build-acl.ts';
export { builtinPolicy, ceilingPolicy, controlGroupPolicy } from './built-in-policies.ts';
export { pageSize } from './page-size.ts';

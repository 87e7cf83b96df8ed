/** Lints ACL policies, checks a token's capabilities at startup, and generates least-privilege policies. */
export { assertCapabilities, MissingCapabilitiesError } from './assert-capabilities.ts';
export type { PolicyFinding, PolicyMount } from './finding.ts';
export { leastPolicy } from './least-policy.ts';
export { type LintOptions, lintPolicy } from './lint-policy.ts';
export type { Capability, Need, Needs } from './needs.ts';

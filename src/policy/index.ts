/**
 * Tools for ACL policies: a linter, a startup check of a token's capabilities, and a generator of
 * least-privilege policies.
 */
export { assertCapabilities, MissingCapabilitiesError } from './assert-capabilities.ts';
export type { PolicyFinding, PolicyMount } from './finding.ts';
export { leastPolicy } from './least-policy.ts';
export { type LintOptions, lintPolicy } from './lint-policy.ts';
export type { Capability, Need, Needs } from './needs.ts';

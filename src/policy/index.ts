/** Checks and writes ACL policies: a lint, a start-up check of a token, and the least policy for a list of calls. */
export { assertCapabilities, MissingCapabilitiesError } from './assert-capabilities.ts';
export type { PolicyFinding, PolicyMount } from './finding.ts';
export { leastPolicy } from './least-policy.ts';
export { type LintOptions, lintPolicy } from './lint-policy.ts';
export type { Capability, Need, Needs } from './needs.ts';

/** The administrative APIs of `sys/`: namespaces, quotas, plugins, leases, remount and password policies. */
export type { BackgroundWorkOptions } from './background-work.ts';
export { type IrrevocableLease, type IrrevocableOptions, type Leases, leases } from './leases.ts';
export { type Namespace, type Namespaces, namespaces } from './namespaces.ts';
export { type PasswordPolicies, type PasswordRules, passwordPolicies } from './password-policies.ts';
export {
  type PluginInfo,
  type PluginRef,
  type PluginRequest,
  type PluginSummary,
  type Plugins,
  plugins,
} from './plugins.ts';
export { type QuotaConfig, type Quotas, quotas, type RateLimit, type RateLimitRequest } from './quotas.ts';
export { type RemountOptions, remount } from './remount.ts';

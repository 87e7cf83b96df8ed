import type { Mounts } from '../endpoint/core.ts';
import type { Mount } from '../records/mount.ts';
import type { Storage } from '../storage/storage.ts';

/** A rate limit as it is stored. It follows its mount when that moves. */
export type QuotaRule = {
  readonly name: string;
  /** Changes with every write, so that the counters restart. */
  readonly uid: string;
  readonly rate: number;
  /** Seconds. */
  readonly interval: number;
  readonly blockInterval: number;
  readonly inheritable: boolean;
  /** Empty: it applies everywhere. */
  readonly mountUuid: string;
  /** Where the mount was when the rule was written. */
  readonly mountPath: string;
  /** The path below the mount. Empty for the whole mount. May end with `*`. */
  readonly suffix: string;
};

export type QuotaConfig = {
  readonly auditLogging: boolean;
  readonly responseHeaders: boolean;
  readonly exempt: readonly string[];
  readonly absoluteExempt: readonly string[] | null;
};

const configKey = 'sys/quotas/config';
const rules = 'sys/quotas/rate-limit/';

const defaultConfig: QuotaConfig = {
  auditLogging: false,
  responseHeaders: false,
  exempt: [
    'sys/generate-recovery-token/attempt',
    'sys/generate-recovery-token/update',
    'sys/generate-root/attempt',
    'sys/generate-root/update',
    'sys/health',
    'sys/seal-status',
    'sys/unseal',
  ],
  absoluteExempt: null,
};

export function quotaConfig(store: Storage): QuotaConfig {
  return store.get<QuotaConfig>(configKey) ?? defaultConfig;
}

export function putQuotaConfig(store: Storage, config: QuotaConfig): void {
  store.put(configKey, config);
}

/** The rules whose mounts still exist. */
export function quotaRules(store: Storage, mounts: Mounts): readonly QuotaRule[] {
  const found = store.list(rules).map(name => store.get<QuotaRule>(rules + name));
  return found.filter(rule => rule !== undefined).filter(rule => pathOfRule(rule, mounts) !== undefined);
}

export function quotaRule(store: Storage, mounts: Mounts, name: string): QuotaRule | undefined {
  return quotaRules(store, mounts).find(rule => rule.name === name);
}

export function putQuotaRule(store: Storage, rule: QuotaRule): void {
  store.put(rules + rule.name, rule);
}

export function deleteQuotaRule(store: Storage, name: string): void {
  store.delete(rules + name);
}

export function pathOfRule({ mountUuid, suffix }: QuotaRule, mounts: Mounts): string | undefined {
  if (mountUuid === '') return '';
  const mount = mounts.all().find(one => one.uuid === mountUuid);
  return mount && mount.path + suffix;
}

/** The rule for a path, in this order: for the exact path, the longest with `*`, the mount's, the global one. */
export function ruleFor(
  found: readonly QuotaRule[],
  mount: Mount | undefined,
  path: string,
): QuotaRule | undefined {
  const rest = mount === undefined ? '' : path.slice(mount.path.length).replace(/\/$/, '');
  const here = mount === undefined ? [] : found.filter(rule => rule.mountUuid === mount.uuid);
  const patterns = here
    .filter(({ suffix }) => suffix.endsWith('*') && rest.startsWith(suffix.slice(0, -1)))
    .sort((a, b) => b.suffix.length - a.suffix.length);
  return (
    here.find(({ suffix }) => suffix !== '' && suffix === rest) ??
    patterns[0] ??
    here.find(({ suffix }) => suffix === '') ??
    found.find(({ mountUuid }) => mountUuid === '')
  );
}

/** Whether a rule's path matches: exactly, or by its start if it ends with `*`. */
export function isExempt({ exempt, absoluteExempt }: QuotaConfig, path: string): boolean {
  return [...exempt, ...(absoluteExempt ?? [])].some(one =>
    one.endsWith('*') ? path.startsWith(one.slice(0, -1)) : path === one,
  );
}

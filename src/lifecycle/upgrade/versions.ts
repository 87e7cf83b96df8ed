import { compareVersions } from '../../core/compare-versions.ts';

export function isVersion(text: string): boolean {
  return /^\d+\.\d+\.\d+(?:-[a-z\d.-]+)?(?:\+[a-z\d.-]+)?$/i.test(text);
}

/** A build such as `+ent` counts only if `wanted` names one. */
export function matchesVersion(version: string | undefined, wanted: string): boolean {
  return version === wanted || version?.startsWith(`${wanted}+`) === true;
}

/** A release is newer than its betas and candidates. */
export function isNewer(one: string, other: string): boolean {
  const difference = compareVersions(one, other);
  if (difference !== 0) return difference > 0;
  const [left, right] = [one, other].map(version => /^[\d.]+-([^+]+)/.exec(version)?.[1]);
  return (
    right !== undefined && (left === undefined || left.localeCompare(right, 'en', { numeric: true }) > 0)
  );
}

export function isEnterprise(version: string): boolean {
  return /\+(?:ent|prem|pro)\b/.test(version);
}

/**
 * Returns whether a node has moved between Vault's community and Enterprise editions although `wanted` does
 * not request that, or has not moved although it does.
 */
export function changesEdition(before: string, after: string, wanted: string): boolean {
  return isEnterprise(after) !== (isEnterprise(before) || isEnterprise(wanted));
}

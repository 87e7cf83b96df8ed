import { compareVersions } from '../../core/compare-versions.ts';

export function isVersion(text: string): boolean {
  return /^\d+\.\d+\.\d+(?:-[a-z\d.-]+)?(?:\+[a-z\d.-]+)?$/i.test(text);
}

/**
 * Returns the version that a server reports if it comes from this image tag or package version: `2.0.1` for `2.0.1-ubi`
 * and `2.0.1-1`, and `2.0.1-rc1+ent` for `2.0.1-rc1-ent`.
 */
function withoutPackaging(tag: string): string {
  const version = /^[\d.]+(?:-(?:alpha|beta|rc|dev|nightly|pre)[^+-]*)?(?:\+[^-]+)?/i;
  return version.exec(tag.replace(/-(?=ent\b)/, '+'))?.[0] ?? tag;
}

/** A build such as `+ent` counts only if `wanted` names one. A custom build may report any suffix itself. */
export function matchesVersion(version: string | undefined, wanted: string): boolean {
  if (isEnterpriseVariant(version, wanted)) return true;
  return [wanted, withoutPackaging(wanted)].some(one => version === one || version?.startsWith(`${one}+`));
}

/** The HSM and FIPS packages have versions such as `2.0.1+ent-1`, while their servers report `2.0.1+ent.hsm`. */
export function isEnterpriseVariant(version: string | undefined, wanted: string): boolean {
  const plain = withoutPackaging(wanted);
  return plain.endsWith('+ent') && version?.startsWith(`${plain}.`) === true;
}

export function isDowngrade(version: string, wanted: string): boolean {
  const isCustomBuild = withoutPackaging(version) !== version;
  return isNewer(version, isCustomBuild ? wanted : withoutPackaging(wanted));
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
  return /[+-](?:ent|prem|pro)\b/.test(version);
}

/**
 * Returns whether a node has moved between Vault's community and Enterprise editions although `wanted` does
 * not request that, or has not moved although it does.
 */
export function changesEdition(before: string, after: string, wanted: string): boolean {
  return isEnterprise(after) !== (isEnterprise(before) || isEnterprise(wanted));
}

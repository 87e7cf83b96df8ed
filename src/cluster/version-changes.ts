import { compareVersions } from '../core/compare-versions.ts';

export type Product = 'openbao' | 'vault';

/** The breaking changes of one server version. */
export interface VersionChange {
  readonly product: Product;
  readonly version: string;
  /** The types that were built in before. */
  readonly removed: { readonly [Kind in 'auth' | 'secret' | 'seal' | 'storage']?: readonly string[] };
  /** Set if key shares alone can no longer generate a root token. */
  readonly rootNeedsToken?: true;
}

/** A change that no check can rule out, so the operator is warned of it. */
interface UpgradeNote {
  readonly product: Product;
  /** The first version with the change in each release line, in ascending order. */
  readonly since: readonly string[];
  /** Set if only the mounts of this built-in auth method are affected. */
  readonly authType?: string;
  readonly text: string;
}

export const versionChanges: readonly VersionChange[] = [
  { product: 'openbao', version: '2.5.3', removed: {}, rootNeedsToken: true },
  {
    product: 'openbao',
    version: '2.7.0',
    removed: {
      auth: ['kerberos', 'ldap', 'radius'],
      secret: ['ldap', 'openldap'],
      seal: ['alicloudkms', 'awskms', 'azurekeyvault', 'gcpckms', 'ocikms', 'pkcs11'],
      storage: ['file'],
    },
  },
  { product: 'vault', version: '2.0.0', removed: {}, rootNeedsToken: true },
];

const upgradeNotes: readonly UpgradeNote[] = [
  {
    product: 'openbao',
    since: ['2.6.4', '2.7.1'],
    authType: 'kubernetes',
    text: 'check that its clients log in again when a renewal fails, or restart them after the upgrade. Kubernetes tokens from the old version cannot be renewed on the new one',
  },
  {
    product: 'vault',
    since: ['2.0.0'],
    text: 'check your clients: Vault 2 rejects a path with "//", which Vault 1 redirected',
  },
  {
    product: 'vault',
    since: ['2.0.0'],
    text: 'check tools that delete what they do not know: Vault 2 creates the mount agent-registry/ and the policy default-ceiling',
  },
  {
    product: 'vault',
    since: ['2.1.0'],
    text: 'check your policies with lintPolicy, and your server configuration: Vault 2.1 rejects duplicate attributes, even with VAULT_ALLOW_PENDING_REMOVAL_DUPLICATE_HCL_ATTRIBUTES',
  },
];

/** The range of versions for which `versionChanges` is complete. */
const known = {
  openbao: { name: 'OpenBao', oldest: '2.6.0', newest: '2.7.2' },
  vault: { name: 'Vault', oldest: '1.21.0', newest: '2.0.1' },
} as const;

export function changesBetween(product: Product, from: string, to: string): readonly VersionChange[] {
  return versionChanges.filter(
    change =>
      change.product === product &&
      compareVersions(from, change.version) < 0 &&
      compareVersions(change.version, to) <= 0,
  );
}

export function notesBetween(product: Product, from: string, to: string): readonly UpgradeNote[] {
  return upgradeNotes.filter(
    note => note.product === product && !hasChange(from, note.since) && hasChange(to, note.since),
  );
}

/**
 * Returns whether a version has a change that these releases introduced. A backport counts only within its release
 * line, and the last release also for all later lines.
 */
export function hasChange(version: string, releases: readonly string[]): boolean {
  return releases.some(
    release =>
      compareVersions(version, release) >= 0 &&
      (release === releases.at(-1) || compareVersions(version, release, 2) === 0),
  );
}

/** Describes what cannot be checked if the upgrade is outside the known range of versions. */
export function unknownBetween(product: Product, from: string, to: string): readonly string[] {
  const { name, oldest, newest } = known[product];
  if (compareVersions(from, oldest) >= 0 && compareVersions(to, newest) <= 0) return [];
  return [
    `whether ${name} ${to} has every mount, seal and storage of ${from}, and can run beside it: this package knows ${oldest} to ${newest}. Read the release notes, and run restoreDrill with the backup on ${to}`,
  ];
}

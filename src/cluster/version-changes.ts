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
  readonly notes?: readonly string[];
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
  {
    product: 'vault',
    version: '2.0.0',
    removed: {},
    rootNeedsToken: true,
    notes: [
      'check your clients: Vault 2 rejects a path with "//", which Vault 1 redirected',
      'check tools that delete what they do not know: Vault 2 creates the mount agent-registry/ and the policy default-ceiling',
    ],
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

/** Describes what cannot be checked if the upgrade is outside the known range of versions. */
export function unknownBetween(product: Product, from: string, to: string): readonly string[] {
  const { name, oldest, newest } = known[product];
  if (compareVersions(from, oldest) >= 0 && compareVersions(to, newest) <= 0) return [];
  return [
    `whether ${name} ${to} has every mount, seal and storage of ${from}, and can run beside it: this package knows ${oldest} to ${newest}. Read the release notes, and run restoreDrill with the backup on ${to}`,
  ];
}

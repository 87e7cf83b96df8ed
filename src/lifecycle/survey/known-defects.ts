import type { Product } from '../../cluster/version-changes.ts';

export interface KnownDefect {
  /**
   * The first fixed version of each release line, in ascending order. Vault's backports, which are all but the last,
   * exist only for Enterprise.
   */
  readonly fixedIn: readonly string[];
  readonly isEnterprise?: true;
  readonly what: string;
}

/** The day up to which `knownDefects` has been compared with each product's release notes or advisories. */
export const defectsAsOf: Readonly<Record<Product, string>> = { openbao: '2026-11-19', vault: '2026-11-13' };

/**
 * Each row names the vendor's own source. HashiCorp writes Vault's CVE records itself.
 * OpenBao's documents list each ID under the versions that fix it:
 *
 * - Changelog: https://github.com/openbao/openbao/blob/df6ce2cebaa823979215c116a16820aa913fe3b1/CHANGELOG.md
 * - Release notes of 2.6: https://github.com/openbao/openbao/blob/418d28a8be1c3b9230646542af2330bbcef4979f/website/content/community/release-notes/2-6-0.mdx
 * - Release notes of 2.7: https://github.com/openbao/openbao/blob/418d28a8be1c3b9230646542af2330bbcef4979f/website/content/community/release-notes/2-7-0.mdx
 */
export const knownDefects: Readonly<Record<Product, readonly KnownDefect[]>> = {
  openbao: [
    // Source: OpenBao's changelog.
    { fixedIn: ['2.5.2'], what: 'sys/rotate/root can lose all key shares (GH-2619)' },
    // Source: OpenBao's changelog.
    { fixedIn: ['2.5.3'], what: 'anyone can block root token generation (CVE-2026-5807)' },
    // Source: OpenBao's changelog.
    { fixedIn: ['2.6.2'], what: 'standbys do not forward some writes (GH-3766, GH-3790)' },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.3', '2.7.0'],
      what: 'a restored snapshot can be used to run code (GHSA-j6wc-jpvg-xfxq)',
    },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.3', '2.7.0'],
      what: 'policies can be bypassed (GHSA-fg5x-7whg-6c28, GHSA-mjch-vcw3-hhmf)',
    },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    { fixedIn: ['2.6.4', '2.7.1'], what: 'an expired secret ID can still log in (GHSA-7m59-mp95-w6ph)' },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.4', '2.7.1'],
      what: 'a token can be renewed after its Kubernetes JWT was revoked (GHSA-gf3j-hm38-jhh5)',
    },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.5', '2.7.2'],
      what: 'policies on AppRole and cert paths can be bypassed (GHSA-736f-82w7-hj22)',
    },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.6', '2.7.3'],
      what: 'forwarded requests bypass restrictions of the listener (GHSA-h8fh-pmch-cjww)',
    },
    // Source: OpenBao's release notes of 2.6 and 2.7.
    {
      fixedIn: ['2.6.6', '2.7.3'],
      what: 'aliases that differ only in case are one identity (GHSA-fgmw-h9wp-wc7g); also set "case_sensitive_alias" on each auth mount',
    },
  ],
  vault: [
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2025/4xxx/CVE-2025-4656.json
    // It names 1.17.17, but the upgrade guide dates the change to 1.17.18:
    // https://developer.hashicorp.com/vault/docs/upgrading/upgrade-to-1.17.x
    {
      fixedIn: ['1.16.22', '1.17.18', '1.18.11', '1.19.6', '1.20.0'],
      what: 'anyone can cancel a rekey (CVE-2025-4656)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2025/6xxx/CVE-2025-6000.json
    {
      fixedIn: ['1.16.23', '1.18.12', '1.19.7', '1.20.1'],
      what: 'an audit device can be used to run code (CVE-2025-6000)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/5xxx/CVE-2026-5807.json
    { fixedIn: ['2.0.0'], what: 'anyone can block rekeys and root token generation (CVE-2026-5807)' },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/5xxx/CVE-2026-5006.json
    {
      fixedIn: ['1.19.20', '1.20.14', '1.21.9', '2.0.4'],
      what: 'a slash in an identity can widen a templated policy (CVE-2026-5006); the fix also needs "deny_slash_in_templated_paths"',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/105xxx/CVE-2026-105816.json
    {
      fixedIn: ['1.19.23', '1.20.17', '1.21.12', '2.1.2'],
      what: 'a restored snapshot can be used to run code, with a Shamir seal and a plugin directory (CVE-2026-105816)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/89xxx/CVE-2026-89322.json
    {
      fixedIn: ['1.19.23', '1.20.17', '1.21.12', '2.1.2'],
      what: 'deny rules can be bypassed with another spelling of a name (CVE-2026-89322)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/105xxx/CVE-2026-105820.json
    {
      fixedIn: ['1.19.23', '1.20.17', '1.21.12', '2.1.2'],
      isEnterprise: true,
      what: 'a token can use the policies of another namespace (CVE-2026-105820)',
    },
    // Source: https://github.com/hashicorp/vault/blob/8daa387cc473dbca4749ec00602b6d16f98a5235/CHANGELOG.md#221
    {
      fixedIn: ['1.19.24', '1.21.13', '2.2.1'],
      what: "another policy name can resolve to the root policy (Vault's changelog of 2.2.1)",
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/92xxx/CVE-2026-92735.json
    {
      fixedIn: ['1.19.25', '1.21.14', '2.2.2'],
      what: 'a node that has not joined can be made to disclose credentials from its environment (CVE-2026-92735)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/93xxx/CVE-2026-93333.json
    {
      fixedIn: ['1.19.25', '1.21.14', '2.2.2'],
      what: 'an operator can forge audit records with a prefix (CVE-2026-93333)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/93xxx/CVE-2026-93335.json
    {
      fixedIn: ['1.19.25', '1.21.14', '2.2.2'],
      what: 'deny rules can be bypassed with a trailing slash (CVE-2026-93335)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/128xxx/CVE-2026-128100.json
    {
      fixedIn: ['1.19.25', '1.21.14', '2.2.2'],
      what: 'deny rules on users and groups can be bypassed with another letter case (CVE-2026-128100)',
    },
    // Source: https://raw.githubusercontent.com/CVEProject/cvelistV5/main/cves/2026/92xxx/CVE-2026-92738.json
    {
      fixedIn: ['1.19.26', '1.21.14', '2.2.2'],
      what: 'an expired MFA login can be completed (CVE-2026-92738)',
    },
  ],
};

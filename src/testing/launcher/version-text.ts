import type { Facts, FakeFlavor } from '../wire/flavor.ts';

/** The commits of the builds that the flavors imitate. */
const commits: Readonly<Record<FakeFlavor, string>> = {
  'openbao-2.7': '9e0a0d3c3504a0a00b45e61355afac5e35c78379',
  'openbao-2.6': 'dd9c19c37a878cf4a81b18efb8d6f0599c7da923',
  'vault-2.0': '',
  'vault-1.21': '',
};

/** The output of `version`. */
export function versionText(facts: Facts): string {
  const commit = commits[facts.flavor];
  return `${shortVersion(facts).replace(',', commit === '' ? ',' : ` (${commit}),`)}`;
}

/** The same without the commit, for the banner. */
export function shortVersion({ product, version, date, openbao }: Facts): string {
  return `${product} v${version}, ${openbao ? 'committed' : 'built'} ${date}`;
}

export function commitOf({ flavor }: Facts): string {
  return commits[flavor];
}

/** How today's build differs from the contract tests of the last release. Each release starts these lists anew. */

/** Tests that expect a result which was wrong. Each must fail, and with this text. */
export const corrections: readonly {
  readonly test: string;
  readonly failsWith: string;
  readonly reason: string;
  /** Words from the line of CHANGELOG.md that tells users. */
  readonly changelog: string;
}[] = [];

/** Lines that no other build can be held to. They are replaced, so that the rest of their test still runs. */
export const replacements: readonly {
  readonly file: string;
  readonly from: RegExp;
  readonly to: string;
  readonly reason: string;
  /** As above, or `false` if the line depends only on wording or internals, which no release promises. */
  readonly changelog: string | false;
}[] = [
  {
    file: 'test/contract/open-snapshot.contract.ts',
    from: /import \{ accessOf [^\n]*(.*?)await accessOf\(.*?\.text;\s+\}\);/s,
    to: `$1String(Object.entries((await (await open()).secrets(mount).get('n')).data));`,
    reason: 'It reads the stored text through internal functions, so the parsed data is compared instead.',
    changelog: false,
  },
  {
    file: 'test/contract/oidc-login.contract.ts',
    from: /\.toMatch\(\/\^Not found.*/,
    to: '.toMatch(/^\\S.*\\n\\S.*\\n\\S/);',
    reason: 'It waits for the wording of three pages. They must still have a text.',
    changelog: false,
  },
  {
    file: 'test/unit/raft/archive/archives.ts',
    from: /export const fixtures.*?\n\}\)\);/s,
    to: '',
    reason: 'It loads snapshots that no contract test uses, so the archive does not have them.',
    changelog: false,
  },
];

/** Assertions on wording that name none of its fields, because a helper or a variable holds the text. */
export const indirectWording: Readonly<Record<string, RegExp>> = {
  'bootstrap-plan.contract.ts': /stepsOf\(/,
  'generations.contract.ts': /bootstrap\(|needsRaft/,
  'init-unseal.contract.ts': /refused \?\?/,
  'pki.contract.ts': /\((?:warnings|outcome)\)/,
  'procedures.contract.ts': /refused\(|\(weak\)/,
  'rekey.contract.ts': /refused\(/,
  'rekey-mishaps.contract.ts': /inspect\(error/,
  'standby.contract.ts': /\(own\)/,
  'transit.contract.ts': /\(failed\)/,
  'wrapped-secret-id.contract.ts': /, skipped\]/,
};

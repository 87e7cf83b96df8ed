/** How today's build differs from the contract tests of the last release. Each release starts these lists anew. */

/** Tests that expect a result which was wrong. Each must fail, and with this text. */
export const corrections: readonly {
  readonly test: string;
  readonly failsWith: string;
  readonly reason: string;
}[] = [
  {
    test: 'backups.contract.ts > on a cluster of three > a restore ends when the old value is back on every node',
    failsWith: "state: 'restart-needed'",
    reason:
      'It reported "applied" while OpenBao standbys still served the policies and mounts from before the restore.',
  },
  {
    test: 'audit-log.contract.ts > 20 acts among ordinary requests give 20 alerts',
    failsWith: 'Array(21)',
    reason: 'Overwriting or destroying a secret in sensitivePaths raised no alert, although reading it did.',
  },
];

/** Lines that no other build can be held to. They are replaced, so that the rest of their test still runs. */
export const replacements: readonly {
  readonly file: string;
  readonly from: RegExp;
  readonly to: string;
  readonly reason: string;
}[] = [
  {
    file: 'contract/login.contract.ts',
    from: /await refusal\('PERMISSION_DENIED', (approle.listSecretIdAccessors\('app'\))\)/,
    to: `await $1.then(all => expect(new Set(all).size).toBe(4), ({ code }) => expect(code).toBe('PERMISSION_DENIED'))`,
    reason:
      'A corrected result that depends on chance: the list is complete if the random accessors allow paging.',
  },
  {
    file: 'contract/requests.contract.ts',
    from: /JSON.stringify\(\[error, events\]\)/,
    to: `JSON.stringify([{ ...error, message: '' }, events])`,
    reason: 'The message names the path. The other fields of the error and the events still must not.',
  },
  {
    file: 'contract/bootstrap-plan.contract.ts',
    from: /expect\(writes\).toHaveLength\([^;]*'refused'[^;]*;/,
    to: `expect(writes.length).toBeGreaterThanOrEqual(planOnly ? 0 : changes.length);
         expect(writes.length).toBeLessThanOrEqual(planOnly ? 0 : changes.length + nextSteps.length);`,
    reason: 'It counts rejected writes by a word in the next steps.',
  },
  {
    file: 'contract/open-snapshot.contract.ts',
    from: /import \{ accessOf [^\n]*(.*?)await accessOf\(.*?\.text;\s+\}\);/s,
    to: `$1String(Object.entries((await (await open()).secrets(mount).get('n')).data));`,
    reason: 'It reads the stored text through internal functions, so the parsed data is compared instead.',
  },
  {
    file: 'contract/oidc-login.contract.ts',
    from: /\.toMatch\(\/\^Not found.*/,
    to: '.toMatch(/^\\S.*\\n\\S.*\\n\\S/);',
    reason: 'It waits for the wording of three pages. They must still have a text.',
  },
  {
    file: 'raft/archive/archives.ts',
    from: /export const fixtures.*?\n\}\)\);/s,
    to: '',
    reason: 'It loads snapshots that no contract test uses, so the archive does not have them.',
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
};

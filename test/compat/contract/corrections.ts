/** How today's build differs from the contract tests and recordings of the last release. Each release starts these lists anew. */

const program = (name: string): string =>
  `correct-programs.contract.ts > ${name} works, and its second run warns of nothing`;

const widerObject = {
  failsWith: 'is not an option of',
  reason: 'An unknown option throws, because nothing tells a surplus key from a misspelled one.',
  changelog: 'passes a wider configuration object, or a class instance with other fields',
};

const folderSteps = {
  reason: 'A report always has `nextSteps`, so that a caller can iterate without a check.',
  changelog: 'tests whether `copyFolder` or `moveFolder` has returned `nextSteps`',
};

const olderNames = {
  reason: 'Servers ignore an older name beside the newer one, so an edit of it was lost.',
  changelog: 'Use the name with `token_`',
};

const clusterEvents = {
  reason: 'Format 1 is the only format of `watchCluster`.',
  changelog: 'calls `watchCluster` without `format`, or with `onView`',
};

/** For a line of the changelog, the tests of the warnings that it replaces, each with a part of its failure. */
const refusals: readonly (readonly [string, ...(readonly [RegExp, string])[]])[] = [
  [
    'for a token whose role lacks it',
    [/a broker that ends each token|credential-(?:ends|limits).*\brole/, 'a renewal would replace'],
    [/under its role's names, if the role has the same limits/, 'to deep equally contain'],
    [/"orphan" causes a warning/, 'only its role'],
  ],
  ['creates a token with `policies: []`', [/policies: \[\]" causes a warning/, 'is empty']],
  [
    'creates a child token with `policies`',
    [/identity-policies/, 'the policies of your entity'],
    [/identity-policies.*(?:nobody requested: a role:|tries that only once)/, 'to deeply equal'],
  ],
  [
    'passes a limit under a wrong name or in the wrong place',
    [
      /typed calls reject a role's names|a token role warns of "token_policies"/,
      'token_policies: has no effect here',
    ],
    [/rotateSecretId rejects a limit beside/, 'to match object'],
    [/ssh.writeRole stores|"config.options" causes/, 'has no effect here'],
    [/"config.user_lockout_config" causes/, 'to deeply equal'],
    [/"plugin_version" causes/, 'plugin not found'],
  ],
  [
    'passes a restriction that only the other product has',
    [/rotation_schedule > is rejected by OpenBao|warns of the other product's fields/, 'would ignore'],
  ],
  [
    olderNames.changelog,
    [/older-field-names|an edit of policies applies|a copy of a role warns/, 'is an older name'],
  ],
  ['asks for `exportable: false`', [/transit keys warn of settings/, 'cannot change']],
  ['signs an SSH key without principals', [/ssh.sign for (?:\[\]| , |undefined) with/, ' to be ']],
  [
    'passes an accessor or a hash to `token.revoke`',
    [/token\.revoke\w* with .* gives a warning/, "'an error'"],
  ],
  ['changes the members of an external group', [/groups.write warns of members/, 'cannot change']],
  [
    'calls `raft.restore` on a standby of OpenBao',
    [/raft.restore > sent to a standby/, 'would restore nothing'],
  ],
  ['and so do logins', [/is named in the error for a new/, 'should have failed']],
  [
    'copies a static role with its `username`',
    [/a static role whose copy takes over/, 'would stop working'],
    // The test above leaves its role behind.
    [/rotates the password of a static role/, "'app-first'"],
  ],
  [
    'passes a KV method an API path',
    [/kv-full-path/, 'is taken literally'],
    [/kv-full-path/, 'would name another secret'],
    [/patchMetadata warns once of a path/, 'wrong secret'],
  ],
  [
    'calls `lease.revoke()`, or closes a session with leases in child namespaces',
    [/namespace-leases.*reports a lease/, 'may stay valid'],
    [/namespace-leases.*leaves one-off credentials/, 'to include'],
    [/lease.revoke > resolves, emits revoke-failed/, 'was shortened'],
    [/lease.revoke > after session.close\(\) with revoke: false/, 'session: closed'],
  ],
  [
    'disables or deletes an entity by a name',
    [/warns if disabling a login name/, 'nobody would be locked out'],
  ],
  [
    'has a `store` for `rotateSecretId` that keeps or prints the `Secret` without revealing it',
    [/(?:approle|credential-ends).*rotateSecretId > /, 'without calling secretId.reveal()'],
    [/approle.*rotateSecretId > with a store that/, 'save secretId.reveal()'],
    [/warns that a saved copy no longer works/, 'the reload failed'],
    [/says that store may have saved a secret ID/, 'to match object'],
  ],
  ['calls `findRootTokens` or `readKeyAges` with a namespace', [/may search only that namespace/, '403']],
  [
    "bootstraps a plan that takes its own login's permission to write policies",
    [/dry run .* the plan removes the caller's permission to write policies/, 'to deeply equal'],
  ],
  ["relies on the order of a drill's steps", [/restoreDrill on three temporary nodes/, "[ 'join', 'join'"]],
  ['dry run failed in a namespace', [/does not warn in a dry run/, 'instead of rejecting']],
  ['or with outdated shares and no ID', [/even if the file has no metadata/, 'is outdated']],
  [
    'reads `addresses` of a new mark',
    [/both record which set of key shares is current/, 'to deeply equal'],
    [/reports no key generation ID/, 'to deeply equal'],
  ],
  [
    'sets an autopilot value to 0 or below a second',
    [/a setting that configure sets to zero|autopilot.configure warns/, 'must be at least 1'],
  ],
  [
    'delivers credentials in a namespace',
    [/with a namespace > warns once before it delivers/, 'was not applied'],
  ],
];

/** Tests that expect a result which was wrong, or a call that is now rejected. Each must fail, and with this text. */
export const corrections: readonly {
  /** The name of one test, or a pattern for several. */
  readonly test: string | RegExp;
  readonly failsWith: string;
  readonly reason: string;
  /** Words from the line of CHANGELOG.md that tells users. */
  readonly changelog: string;
}[] = [
  ...[
    'a client from the whole configuration of a service',
    "a request's context as the options of every call",
    'a job that passes itself as options, with private state',
  ].map(name => ({ test: program(name), ...widerObject })),
  ...[
    "a delete in a Set's forEach",
    "a delete in a Map's forEach",
    'policies that are read in a map of 150',
    'tokens that are created, renewed and revoked in a map',
    'raw reads and deletes in loops that pass an index',
    'transit keys that are deleted in a map',
  ].map(name => ({
    test: program(name),
    failsWith: 'options: must be an object',
    reason: 'The index or key that a loop passes looks like a misplaced argument, such as a version.',
    changelog: 'passes a method as the callback of `map`',
  })),
  {
    test: program('options that a condition leaves out'),
    failsWith: 'options: must be an object',
    reason: 'Options are an object or `undefined`, so an empty string throws.',
    changelog: 'in place of options or a callback',
  },
  {
    test: program('a stub from the prototype, with a token'),
    failsWith: 'token: cannot be assigned',
    reason: 'An assigned token was never sent, so the assignment throws.',
    changelog: 'assigns `vault.token` or `vault.namespace`',
  },
  ...[
    'database.contract.ts > the database engine > warns once of a ttl in credentials(), which only the role can set',
    'ignored-parameters.contract.ts > new VaultClient({ auth }) warns once, and names openSession',
  ].map(test => ({
    test,
    failsWith: 'is not an option of',
    reason: 'It expects a warning for an option that the call does not have.',
    changelog: 'An unknown option now throws before anything is sent',
  })),
  ...refusals.flatMap(([changelog, ...tests]) =>
    tests.map(([test, failsWith]) => ({
      test,
      failsWith,
      reason: 'It expects a warning, or the result that the warning was about.',
      changelog,
    })),
  ),
];

/** Fields that a method's result has gained or lost since it was recorded for `behaviour/`. */
export const changedFields: readonly {
  readonly method: string;
  readonly fields: object;
  readonly reason: string;
  readonly changelog: string;
}[] = [
  { method: 'copyFolder', fields: { nextSteps: [] }, ...folderSteps },
  {
    method: 'vault.auth.token.roles.read',
    fields: { period: undefined, explicit_max_ttl: undefined },
    ...olderNames,
  },
];

/**
 * Lines that need an upgrade step, or that no other build can be held to. They are replaced, so that the rest of their
 * test still runs.
 */
export const replacements: readonly {
  readonly file: string;
  readonly from: RegExp;
  readonly to: string;
  readonly reason: string;
  /** As above, or `false` if the line depends only on wording or internals, which no release promises. */
  readonly changelog: string | false;
}[] = [
  ...['backups', 'sealed-cluster'].map(name => ({
    file: `test/contract/${name}.contract.ts`,
    from: /\b(schedule|one|two)\.stop\(\)/g,
    to: '$1.close()',
    reason: '`stop` was an alias of `close`.',
    changelog: 'calls `stop()` on a backup schedule',
  })),
  ...['database', 'stale-standby', 'watch-secret'].map(name => ({
    file: `test/contract/${name}.contract.ts`,
    from: /import \{ watchSecret \} (from '[^']+';)/,
    to: `import { watchSecret as watchNamed } $1
      const watchSecret = (source, mount, path, onChange, options) =>
        watchNamed(source, { mount, path, onChange }, options);`,
    reason: '`watchSecret` has one signature.',
    changelog: 'calls `watchSecret(source, mount, path, onChange)`',
  })),
  {
    file: 'test/contract/cluster-changes.contract.ts',
    from: /onView(:.*?)event\.type === 'node-state' [^;]*/s,
    to: `onStatus$1event.type === 'node-down' && event.node === leader.address &&
      (state === 'standby'
        ? event.phase === 'end' && event.state === 'sealed'
        : event.phase === 'begin' && event.state === state)`,
    ...clusterEvents,
  },
  {
    file: 'test/contract/sealed-cluster.contract.ts',
    from: /toEqual\(\{ type: 'no-leader',/,
    to: "toMatchObject({ format: 1, phase: 'begin', type: 'no-leader',",
    ...clusterEvents,
  },
  {
    file: 'test/contract/kv-folders.contract.ts',
    from: /\{ (done: .*, skipped: \[.*\]) \}(?=\)?;)/g,
    to: '{ $1, nextSteps: [] }',
    ...folderSteps,
  },
  {
    file: 'test/contract/rekey.contract.ts',
    from: /readKeyAges\(root, plan\)/g,
    to: 'readKeyAges(root, { datePolicy: plan.datePolicy })',
    reason: widerObject.reason,
    changelog: widerObject.changelog,
  },
  ...[
    'generations',
    'old-key-shares',
    'open-snapshot',
    'rekey-effects',
    'rekey-failures',
    'rekey',
    'single-share',
    'survey-issued',
    'unseal-cluster',
  ].map(name => ({
    file: `test/contract/${name}.contract.ts`,
    from: /\brekeyCluster\(/g,
    to: '((vault, plan, options) => rekeyCluster(vault, Object.assign(plan, { backup: false }), options))(',
    reason: 'A server that fails during a rekey can lose every key, so the plan must decide on a backup.',
    changelog: 'rekeys unseal shares with raft, or migrates the seal',
  })),
  {
    file: 'test/contract/backups.contract.ts',
    from: /\bcombine\(/g,
    to: '(shares => combine(shares, { threshold: shares.length }))(',
    reason: 'Without a threshold, too few shares gave a wrong secret.',
    changelog: 'calls `combine` without a threshold',
  },
  ...['approle', 'credential-limits', 'standby'].map(name => ({
    file: `test/contract/${name}.contract.ts`,
    from: /\bstore(?:\(\)|: (?:async )?\(\) =>) \{\}/g,
    to: 'store: id => void id.reveal()',
    reason: 'A store that never reveals the secret ID may not have saved it.',
    changelog: 'Call `reveal()` first',
  })),
  {
    file: 'test/contract/procedures.contract.ts',
    from: /\bconst lasting\b.*\{\n/,
    to: '$&revokeRootToken: true,',
    reason: 'The root token has child tokens, which would be revoked with it.',
    changelog: 'bootstraps with `admin` while child tokens or leases exist',
  },
  ...[
    'contract/bootstrap-plan.contract.ts',
    'unit/lifecycle/bootstrap/random-plans.ts',
    'unit/lifecycle/survey/random-roles.ts',
  ].map(name => ({
    file: `test/${name}`,
    from: /import fc from/,
    to: 'import * as fc from',
    reason: 'fast-check 5 has no default export.',
    changelog: false as const,
  })),
  {
    file: 'test/contract/wrapping.contract.ts',
    from: /new TokenApi\(/,
    to: 'new root.auth.token.constructor(',
    reason: 'Classes that users get from a client are exported only as types.',
    changelog: 'constructs or imports a class such as',
  },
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
  'rekey-effects.contract.ts': /\(outcome\)/,
  'rekey-mishaps.contract.ts': /inspect\(error/,
  'standby.contract.ts': /\(own\)/,
  'transit.contract.ts': /\(failed\)/,
  'wrapped-secret-id.contract.ts': /, skipped\]/,
};

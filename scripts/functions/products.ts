/** What the line of a call adds if the call does not work on every supported server. The first match applies. */
export const productNotes: readonly (readonly [call: RegExp, note: string])[] = [
  [/^(?:promoteNode|demoteNode|vault\.raft\.(?:promote|demote))$/, 'OpenBao only.'],
  [/^api\(vault, engine\)\.scan$/, 'OpenBao only.'],
  [/^sysKeys\(vault\)\.(?:rotate\.(?:root|recovery)|generateRootToken)\./, 'OpenBao only.'],
  [
    /^sysKeys\(vault\)\.(?:rekey|rekeyRecoveryKey|generateRoot)\.(?!\w+Backup)/,
    'Vault; off by default on OpenBao.',
  ],
  [/^vault\.sys\.audit\.enable$/, 'Vault; off by default on OpenBao.'],
  [/^(?:namespaces\b|vault\.withNamespace$)/, 'OpenBao or Vault Enterprise.'],
  [/^(?:aws|azure|gcp|github|okta)$/, 'OpenBao needs a plugin.'],
  [/^(?:ldap|radius)$/, 'OpenBao needs a plugin from 2.7.'],
];

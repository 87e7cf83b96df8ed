import type { KeyMark } from '../../seal/key-generation/key-mark.ts';

/** The details that appear in a holder's letter. None of them is secret. */
export interface LetterFacts {
  readonly holder: string;
  readonly cluster: string | undefined;
  /** The number of the share, starting at 1. */
  readonly number: number;
  readonly shares: number;
  readonly threshold: number;
  readonly date: string;
  /** The id of the set of shares, as in `holders.json`. */
  readonly set: string;
  readonly tool: 'age' | 'passphrase' | 'pgp';
  /** The name of the file to decrypt. */
  readonly file: string;
}

const closing = (key: string): string[] => [
  'Never',
  '  - send the opened share to anyone, by mail, chat or phone. Only type it where it is asked for.',
  `  - keep this file and your ${key} in the same place.`,
  '  - delete either of them until the operator says that no backup and no node needs this set any more.',
  '    A new share does not replace this one: older backups open only with the shares of their time.',
];

/** The text that explains a key share to its holder. The encrypted share follows it. */
export function writeShareLetter(facts: LetterFacts): string {
  const { holder, cluster, number, shares, threshold, date } = facts;
  const key = facts.tool === 'passphrase' ? 'passphrase' : 'secret key';
  return [
    `Key share ${number} of ${shares}${cluster === undefined ? '' : ` of the Vault cluster ${cluster}`}`,
    '',
    `Holder:  ${holder}`,
    `Made on: ${date}`,
    `Set:     ${facts.set}`,
    '',
    `This file has your part of the key of the cluster. ${threshold} of the ${shares} holders must come together to unseal it or,`,
    `with auto-unseal, to recover access. The share is encrypted: only your own ${key} opens this file.`,
    '',
    ...decryptInstructions(facts),
    'The result is your share: one line of letters and digits.',
    '',
    ...closing(key),
    '',
    '',
  ].join('\n');
}

/**
 * Returns the letter with the cluster, seal and key generation below its "Set" line, replacing any earlier
 * values.
 */
export function withKeyGeneration(letter: string, { clusterId, seal, generation }: KeyMark): string {
  const lines = [
    `Cluster: ${clusterId ?? 'unknown'}`,
    `Seal:    ${seal}`,
    ...(generation === undefined ? [] : [`Generation: ${generation}`]),
  ];
  return letter.replace(
    /^(Set: .*\n)(?:(?:Cluster|Seal|Generation): .*\n)*/m,
    (_, set) => `${set}${lines.join('\n')}\n`,
  );
}

/** Returns the text that explains a root token to its recipient. */
export function writeTokenLetter(facts: LetterFacts): string {
  const { holder, cluster, date } = facts;
  return [
    `Root token${cluster === undefined ? '' : ` of the Vault cluster ${cluster}`}`,
    '',
    `For:     ${holder}`,
    `Made on: ${date}`,
    '',
    'This token may do everything in the cluster, without a limit in time. Revoke it as soon as the cluster is set up;',
    'the holders of the key shares can make a new one. On OpenBao and Vault 2 they also need a login for that.',
    'Revoking it also revokes its child tokens and leases, so create lasting tokens with "token create -orphan".',
    '',
    ...decryptInstructions(facts),
    'The result is the token: one line.',
    '',
    '',
  ].join('\n');
}

function decryptInstructions({ tool, file }: LetterFacts): string[] {
  if (tool === 'pgp') return ['How to open it', `  gpg -d ${file}`];
  if (tool === 'passphrase')
    return [
      'How to open it',
      `  age -d ${file}`,
      'The program age (https://age-encryption.org) asks for the passphrase that you chose on that day. Nobody can reset it.',
      `If you have only this text, first save its last part, from the line BEGIN to the line END, as ${file}.`,
    ];
  return [
    'How to open it',
    `  age -d -i key.txt ${file}`,
    'key.txt is the file with your secret key, which age-keygen made. If you have only this text, first save its last',
    `part, from the line BEGIN to the line END, as ${file}.`,
  ];
}

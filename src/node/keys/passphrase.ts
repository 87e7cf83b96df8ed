import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { waitFor } from '../../core/wait.ts';
import type { HiddenInput } from './hidden-input.ts';

const minCharacters = 12;
/** age reads the passphrase as one line, and some terminals limit a line to 1,024 bytes. */
const maxBytes = 1000;

export interface Terminal {
  readonly lines: HiddenInput;
  readonly output: { write(text: string): unknown };
  readonly signal: AbortSignal | undefined;
}

/** Prompts a holder for a new passphrase until they have entered a valid one twice. */
export async function promptPassphrase(holder: string, { lines, output, signal }: Terminal): Promise<string> {
  const ask = async (question: string): Promise<string> => {
    output.write(`${holder}, ${question}: `);
    const line = await waitFor(lines.next(), { signal, where: 'holderFiles' }).finally(() =>
      output.write('\n'),
    );
    if (line !== undefined) return line;
    throw new VaultError('ABORTED', `holderFiles: the input ended before ${holder} chose a passphrase`);
  };
  // Pending input may be the previous holder's passphrase, typed again while scrypt was running.
  lines.discard();
  for (;;) {
    const passphrase = await ask('choose a passphrase (hidden; nobody can reset it)');
    const problem = findProblem(passphrase);
    if (problem !== undefined) output.write(`The passphrase ${problem}.\n`);
    else if (passphrase === (await ask('type it again'))) {
      output.write(`Thank you, ${holder}. Please wait.\n`);
      return passphrase;
    } else output.write('The two passphrases differ.\n');
  }
}

/** Returns the text of a passphrase that a program supplied as a string or a `Secret`. */
export function checkPassphrase(holder: string, value: unknown): string {
  const { reveal } = propertiesOf(value);
  const text: unknown = typeof reveal === 'function' ? reveal.call(value) : value;
  if (typeof text !== 'string')
    throw new InvalidInputError(`${holder}.passphrase`, 'must return a string or a Secret');
  const problem = findProblem(text);
  if (problem !== undefined) throw new InvalidInputError(`${holder}.passphrase`, problem);
  return text;
}

/** Returns why a passphrase is too easy to guess, or could not be typed at the prompt of age. */
function findProblem(passphrase: string): string | undefined {
  if (/[\p{Cs}\ufffd]/u.test(passphrase))
    return 'is not UTF-8; use only ASCII, or switch the terminal to UTF-8';
  if (/\p{Cc}/u.test(passphrase)) return 'has a tab, a line break or another control character; remove it';
  if (passphrase !== passphrase.trim()) return 'begins or ends with white space; remove it';
  if ([...passphrase].length < minCharacters)
    return `has fewer than ${minCharacters} characters; use six random words`;
  if (Buffer.byteLength(passphrase) > maxBytes)
    return `has more than ${maxBytes} bytes; use six random words`;
  return undefined;
}

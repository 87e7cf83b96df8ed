import { InvalidInputError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { type FileKey, passphraseFileKey, sealAge, sealWithFileKey } from './age/age-file.ts';
import { HiddenLines } from './hidden-lines.ts';
import type { CheckedHolder } from './holders.ts';
import { askPassphrase, checkPassphrase } from './passphrase.ts';
import { writePgpMessage } from './pgp-text.ts';
import type { PromptSharesOptions } from './prompt-shares.ts';

/** One secret for one person. */
export interface Envelope {
  readonly holder: CheckedHolder;
  readonly content: 'key-share' | 'root-token';
}

type Streams = Pick<PromptSharesOptions, 'input' | 'output'>;

const where = 'holderFiles';

/** The letter, and with age the encrypted secret alone. */
export function fileNames({ holder, content }: Envelope): [letter: string] | [letter: string, bare: string] {
  const name = `${content}-${holder.fileName}`;
  return holder.pgp === undefined ? [`${name}.txt`, `${name}.age`] : [`${name}.asc`];
}

/**
 * Encrypts secrets for their holders. Whatever can fail with a passphrase, the prompt and scrypt's memory, happens in
 * `prepare`. The passphrases themselves are not kept.
 */
export class EnvelopeSealer {
  readonly #envelopes: readonly Envelope[];
  readonly #streams: Streams;
  readonly #fileKeys = new Map<Envelope, FileKey>();

  constructor(envelopes: readonly Envelope[], streams: Streams) {
    this.#envelopes = envelopes;
    this.#streams = streams;
  }

  /** The holders who have yet to choose a passphrase. */
  get waiting(): CheckedHolder[] {
    const open = this.#envelopes.filter(one => one.holder.passphrase && !this.#fileKeys.has(one));
    return [...new Set(open.map(({ holder }) => holder))];
  }

  async prepare(signal?: AbortSignal): Promise<void> {
    const { output = process.stderr } = this.#streams;
    // It stays open between two holders, so that nothing shows if the next one types too early.
    let lines: HiddenLines | undefined;
    try {
      for (const holder of this.waiting) {
        const { name, passphrase } = holder;
        if (typeof passphrase === 'function') {
          lines?.close();
          lines = undefined;
          const given = await waitFor(Promise.resolve(passphrase()), { signal, where });
          await this.#makeFileKeys(holder, checkPassphrase(name, given));
        } else {
          lines ??= this.#openTerminal(name);
          await this.#makeFileKeys(holder, await askPassphrase(name, { lines, output, signal }));
        }
      }
    } finally {
      lines?.close();
    }
  }

  /** Returns the secret as text that only its holder can open. With PGP the server has encrypted it already. */
  seal(envelope: Envelope, secret: string): string {
    const { age, pgp } = envelope.holder;
    if (pgp !== undefined) return writePgpMessage(Buffer.from(secret, 'hex'));
    const line = Buffer.from(`${secret}\n`);
    const sealed = age ? sealAge(line, age) : sealWithFileKey(line, this.#fileKeys.get(envelope) as FileKey);
    line.fill(0);
    return sealed;
  }

  /** Overwrites the keys that would open the envelopes. */
  forget(): void {
    for (const { key } of this.#fileKeys.values()) key.fill(0);
    this.#fileKeys.clear();
  }

  async #makeFileKeys(holder: CheckedHolder, passphrase: string): Promise<void> {
    for (const envelope of this.#envelopes)
      if (envelope.holder === holder) this.#fileKeys.set(envelope, await passphraseFileKey(passphrase));
  }

  #openTerminal(holder: string): HiddenLines {
    const { input = process.stdin } = this.#streams;
    if (input.isTTY) return new HiddenLines(input, { where, keepsTabs: true });
    throw new InvalidInputError(
      `${holder}.passphrase`,
      'cannot be asked for, because the input is not a terminal; run this in one, or pass a function that returns it',
    );
  }
}

import { InvalidInputError } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import { type FileKey, passphraseFileKey, sealAge, sealWithFileKey } from './age/age-file.ts';
import { HiddenInput } from './hidden-input.ts';
import type { CheckedHolder } from './holders.ts';
import { checkPassphrase, promptPassphrase } from './passphrase.ts';
import { writePgpMessage } from './pgp-text.ts';
import type { PromptSharesOptions } from './prompt-shares.ts';

/** One secret for one person. */
export interface Envelope {
  readonly holder: CheckedHolder;
  readonly content: 'key-share' | 'root-token';
}

type Streams = Pick<PromptSharesOptions, 'input' | 'output'>;

const where = 'holderFiles';

/** Returns the file names of an envelope: the letter and, with age, a file with only the encrypted secret. */
export function fileNames({ holder, content }: Envelope): [letter: string] | [letter: string, bare: string] {
  const name = `${content}-${holder.fileName}`;
  return holder.pgp === undefined ? [`${name}.txt`, `${name}.age`] : [`${name}.asc`];
}

/**
 * Encrypts secrets for their holders. The steps that can fail for a passphrase, the prompt and scrypt's
 * memory allocation, happen in `prepare`. The passphrases themselves are not stored.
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
    const pending = this.#envelopes.filter(one => one.holder.passphrase && !this.#fileKeys.has(one));
    return [...new Set(pending.map(({ holder }) => holder))];
  }

  async prepare(signal?: AbortSignal): Promise<void> {
    // A runtime that lacks one of age's algorithms must fail before the server sends the keys.
    const age = this.#envelopes.find(({ holder }) => holder.age)?.holder.age;
    if (age !== undefined) await sealAge(new Uint8Array(), age);
    const { output = process.stderr } = this.#streams;
    // The hidden prompt stays open between holders, so that nothing is echoed if the next one starts typing
    // too early.
    let lines: HiddenInput | undefined;
    try {
      for (const holder of this.waiting) {
        const { name, passphrase } = holder;
        if (typeof passphrase === 'function') {
          lines?.close();
          lines = undefined;
          const given = await waitFor(Promise.resolve(passphrase()), { signal, where });
          await this.#deriveFileKeys(holder, checkPassphrase(name, given));
        } else {
          lines ??= this.#openTerminal(name);
          await this.#deriveFileKeys(holder, await promptPassphrase(name, { lines, output, signal }));
        }
      }
    } finally {
      lines?.close();
    }
  }

  /**
   * Returns the secret as armored text that only its holder can decrypt. With PGP, the server has already
   * encrypted it.
   */
  async seal(envelope: Envelope, secret: string): Promise<string> {
    const { age, pgp } = envelope.holder;
    if (pgp !== undefined) return writePgpMessage(Buffer.from(secret, 'hex'));
    const line = Buffer.from(`${secret}\n`);
    const sealed = await (age
      ? sealAge(line, age)
      : sealWithFileKey(line, this.#fileKeys.get(envelope) as FileKey));
    line.fill(0);
    return sealed;
  }

  /** Zeroes the file keys, which could decrypt the envelopes. */
  wipeKeys(): void {
    for (const { key } of this.#fileKeys.values()) key.fill(0);
    this.#fileKeys.clear();
  }

  async #deriveFileKeys(holder: CheckedHolder, passphrase: string): Promise<void> {
    for (const envelope of this.#envelopes)
      if (envelope.holder === holder) this.#fileKeys.set(envelope, await passphraseFileKey(passphrase));
  }

  #openTerminal(holder: string): HiddenInput {
    const { input = process.stdin } = this.#streams;
    if (input.isTTY) return new HiddenInput(input, { where, keepsTabs: true });
    throw new InvalidInputError(
      `${holder}.passphrase`,
      'cannot be prompted for, because the input is not a terminal; run this in a terminal, or pass a function that returns the passphrase',
    );
  }
}

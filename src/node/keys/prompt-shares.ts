import { InvalidInputError } from '../../core/errors.ts';
import { askShares, type HeldShare, type ShareQuestion } from '../../lifecycle/index.ts';
import { HiddenInput, type LineInput } from './hidden-input.ts';

export interface PromptSharesOptions {
  /** The number of shares that the cluster requires. */
  readonly threshold: number;
  /**
   * The names of the holders, in the order in which they are prompted. Default: `holder 1`, `holder 2`, and
   * so on.
   */
  readonly holders?: readonly string[] | undefined;
  /** The check code of each holder's share, keyed by name. The result of `readHolderList` includes them. */
  readonly checks?: Readonly<Record<string, string>> | undefined;
  /** The stream that shares are read from. Default `process.stdin`. */
  readonly input?: LineInput | undefined;
  /** The stream that prompts are written to. Default `process.stderr`. */
  readonly output?: { write(text: string): unknown } | undefined;
}

/**
 * Returns a source of key shares that prompts each holder in turn on a terminal. Typed or pasted input is not
 * echoed. The prompt shows who has entered a share and how many are still needed. An invalid share is
 * rejected immediately, and its holder is prompted again.
 *
 * An empty line skips to the next holder for now. Ctrl-C throws `ABORTED`. If the input is not a terminal,
 * each line is read as one share.
 *
 * @example
 * ```ts
 * import { VaultClient } from '@org/vault-lifecycle';
 * import { unsealNode } from '@org/vault-lifecycle/lifecycle';
 * import { promptShares } from '@org/vault-lifecycle/node';
 *
 * const node = new VaultClient({ address: 'https://vault-1.example:8200' });
 * await unsealNode(node, promptShares({ threshold: 3, holders: ['Alice', 'Bob', 'Carol', 'Dan', 'Eve'] }));
 * ```
 */
export function promptShares(options: PromptSharesOptions): AsyncIterable<HeldShare> {
  const { threshold, holders, checks, input = process.stdin, output = process.stderr } = options;
  return {
    [Symbol.asyncIterator]() {
      const lines = new HiddenInput(input, { where: 'promptShares' });
      const promptOnTerminal = async (question: ShareQuestion): Promise<string | undefined> => {
        output.write(promptText(question));
        const line = await lines.next();
        output.write('\n');
        return line;
      };
      const read = async ({ problem }: ShareQuestion): Promise<string | undefined> => {
        // Without a terminal, nobody can enter the share again.
        if (problem !== undefined) throw new InvalidInputError('promptShares', problem);
        let line = await lines.next();
        while (line?.trim() === '') line = await lines.next();
        return line;
      };
      // Piped input does not say whose share a line is, so names and check codes only apply to a terminal.
      const shares = input.isTTY
        ? askShares({ threshold, holders, checks, ask: promptOnTerminal })
        : askShares({ threshold, ask: read });
      // This iterator is written by hand, because a generator cannot be closed while it is waiting for input.
      const close = (): void => {
        lines.close();
        void shares.return().catch(() => {});
      };
      return {
        async next() {
          try {
            const result = await shares.next();
            if (result.done) close();
            return result;
          } catch (error) {
            close();
            throw error;
          }
        },
        async return() {
          close();
          return { done: true, value: undefined };
        },
      };
    },
  };
}

function promptText({ holder, answered, missing, problem }: ShareQuestion): string {
  if (problem !== undefined) return `${problem}\n${holder}, once more: `;
  const state =
    missing === 0
      ? 'Another key share is needed to complete the check.'
      : `${missing} more key ${missing === 1 ? 'share is' : 'shares are'} needed.`;
  const received = answered.length === 0 ? '' : `Answered: ${answered.join(', ')}. `;
  return `${received}${state}\n${holder}, paste your key share (hidden; Enter alone asks the next holder): `;
}

import { InvalidInputError } from '../../core/errors.ts';
import { askShares, type HeldShare, type ShareQuestion } from '../../lifecycle/index.ts';
import { HiddenLines, type LineInput } from './hidden-lines.ts';

export interface PromptSharesOptions {
  /** How many shares the cluster needs. */
  readonly threshold: number;
  /** Who is asked, in this order. Default: `holder 1`, `holder 2`, and so on. */
  readonly holders?: readonly string[] | undefined;
  /** The check code of each holder's share, by name. `readHolderList` returns them with the rest. */
  readonly checks?: Readonly<Record<string, string>> | undefined;
  /** Default `process.stdin`. */
  readonly input?: LineInput | undefined;
  /** Where the questions go. Default `process.stderr`. */
  readonly output?: { write(text: string): unknown } | undefined;
}

/**
 * Asks the holders of key shares on a terminal, one after the other, for procedures that take shares from a source. The
 * terminal shows nothing of what is typed or pasted. It says who has answered and how many shares are missing. A share
 * that cannot be one is refused at once, and its holder is asked again.
 *
 * Enter alone asks the next holder first. Ctrl-C ends with the error `ABORTED`. When the input is not a terminal, each
 * line of it is a share.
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
      const lines = new HiddenLines(input, { where: 'promptShares' });
      const asked = async (question: ShareQuestion): Promise<string | undefined> => {
        output.write(textOf(question));
        const line = await lines.next();
        output.write('\n');
        return line;
      };
      const read = async ({ problem }: ShareQuestion): Promise<string | undefined> => {
        // Nobody is there to type it once more.
        if (problem !== undefined) throw new InvalidInputError('promptShares', problem);
        let line = await lines.next();
        while (line?.trim() === '') line = await lines.next();
        return line;
      };
      const shares = input.isTTY
        ? askShares({ threshold, holders, checks, ask: asked })
        : askShares({ threshold, ask: read }); // a pipe does not say whose line it is
      // Not a generator: a generator that waits for someone to type cannot be closed.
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

function textOf({ holder, answered, missing, problem }: ShareQuestion): string {
  if (problem !== undefined) return `${problem}\n${holder}, once more: `;
  const state =
    missing === 0
      ? 'Another key share is needed to complete the check.'
      : `${missing} more key ${missing === 1 ? 'share is' : 'shares are'} needed.`;
  const thanks = answered.length === 0 ? '' : `Answered: ${answered.join(', ')}. `;
  return `${thanks}${state}\n${holder}, paste your key share (hidden; Enter alone asks the next holder): `;
}

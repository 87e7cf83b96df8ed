import type { ShareQuestion } from '../../lifecycle/index.ts';
import type { PromptReason } from '../../seal/stores/holder-prompts.ts';

const shareNames = {
  current: 'current key share',
  new: 'new key share',
  snapshot: "key share from the snapshot's time",
} as const;

/**
 * Returns the prompt for one holder: the set that is wanted, how many shares are needed, and how to finish.
 *
 * @param skipsAll - An empty line skips all remaining holders.
 */
export function promptText(question: ShareQuestion, reason: PromptReason, skipsAll: boolean): string {
  const { holder, set, answered, missing, problem } = question;
  // Without `set`, the caller reads the prompt itself. The node may have other shares, or have rejected these.
  const state = {
    missing:
      set === undefined && answered.length === 0
        ? `The threshold is ${missing}.`
        : `${missing} more key ${missing === 1 ? 'share is' : 'shares are'} needed.`,
    enough:
      set === undefined
        ? 'Another key share can help to find a wrong one.'
        : 'No more key shares are needed, but others can be checked too.',
    rejected: 'These shares were rejected. 1 more key share is needed to find the wrong one.',
    retype: 'No more key shares are needed once the wrong entry is corrected.',
  }[reason];
  const skip = skipsAll ? 'goes on without more shares' : `goes on without ${holder}`;
  const enter = {
    missing: 'asks the next holder',
    enough: set === undefined ? 'asks the next holder; Ctrl-D goes on without more shares' : skip,
    rejected: skip,
    retype: 'keeps your earlier entry',
  }[reason];
  const received = answered.length === 0 ? '' : `Answered: ${answered.join(', ')}. `;
  const share = `${set === undefined ? 'key share' : shareNames[set]}${problem === undefined ? '' : ' once more'}`;
  return [
    ...(problem === undefined ? [] : [problem]),
    `${received}${state}`,
    `${holder}, paste your ${share} (hidden; Enter alone ${enter}; Ctrl-C cancels): `,
  ].join('\n');
}

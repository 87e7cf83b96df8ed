import type { Agreement, BadShare, UndecidedReason } from './verdict.ts';

/**
 * Describes an agreement for the operator. It gives positions but no bytes, and calls no share wrong if the
 * status is `probable`.
 */
export function summarizeAgreement(
  status: Agreement['status'],
  good: number,
  bad: readonly BadShare[],
  bound: number,
): string {
  const copies = bad.filter(({ reason }) => reason === 'copy');
  const others = bad.filter(({ reason }) => reason !== 'copy');
  const repeated = copies.length === 0 ? '' : ` Copies, counted once: ${names(copies)}.`;
  const certain = `Certain with up to ${bound} wrong among the shares compared.`;
  switch (status) {
    case 'consistent':
      return `All ${good} shares fit one secret. ${certain}${repeated}`;
    case 'unique':
      return `Wrong: ${names(others)}. The other ${good} fit one secret. ${certain}${repeated}`;
    case 'probable':
      return (
        `Without ${names(others)} the other ${good} shares fit one secret. This is typical of a mistake, but it ` +
        `proves nothing about anybody: forged shares can make correct ones look suspect. Enter them again, or add ` +
        `a share, before drawing a conclusion.${repeated}`
      );
  }
}

/** Describes why there is no verdict, and what would help. */
export function summarizeUndecided(why: UndecidedReason, compared: number, threshold: number): string {
  switch (why) {
    case 'too-few':
      return `Just ${compared} shares have an x coordinate of their own and ${threshold} are needed. Add shares.`;
    case 'no-surplus':
      return `Just ${threshold} shares to compare, and any ${threshold} fit some secret: nothing is proven. One more share detects an error, and two more identify the wrong share.`;
    case 'too-many-wrong':
      return `The ${compared} shares contradict each other in more than one way: too many are wrong, or the threshold is not ${threshold}. Add correct shares.`;
  }
}

function names(bad: readonly BadShare[]): string {
  return bad.map(({ index }) => `shares[${index}]`).join(', ');
}

import { assert, expect } from 'vitest';
import { isVaultError } from '../../../../src/index.ts';
import { failedMoveAdvice } from '../../../../src/seal/migration/next-steps.ts';
import type { Cause } from './causes.ts';

/** Thrown by a row whose procedure returns its failures in a report. */
export class Reported extends Error {}

/** No cause of the table is an election or the loss of a node. */
const wrongAdvice =
  /\belect|quorum(?!-)|disaster|planRecovery|peers\.json|(?<!waiting for )all nodes(?! are sealed)|lost node/i;

export function expectText(text: string, { named }: Cause, what: string): void {
  expect.soft(named.test(text), `${what} must name the cause: ${text}`).toBe(true);
  // Whatever stopped a migration, only the servers' logs show whether the keys have moved. That advice blames nothing.
  const blamed = wrongAdvice.exec(text.replace(failedMoveAdvice, ''))?.[0];
  expect.soft(blamed, `${what} must not blame something else: ${text}`).toBeUndefined();
}

/** The message must name the cause, and the failed request must be the error itself or among its causes. */
export function expectNamed(error: unknown, cause: Cause, what = 'the error'): void {
  assert(error instanceof Error, 'it must fail');
  expectText(error.message, cause, what);
  // A seal or a wrong clock can show without a failed request. The `cause` of an abort is the signal's reason.
  if (/sealed|clock/.test(cause.breaks) || error instanceof Reported || isVaultError(error, 'ABORTED'))
    return;
  // This is read from a successful response of `sys/capabilities-self`.
  if (error.message.includes('may change none of its own policies')) return;
  const isKept = (link: unknown): boolean =>
    link instanceof Error && (('route' in link && cause.named.test(link.message)) || isKept(link.cause));
  expect.soft(isKept(error), `${what} must keep its cause: ${error.message}`).toBe(true);
}

export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part) => (part instanceof Error ? part.message : part));
}

import { InvalidInputError } from '../core/errors.ts';

/**
 * Above the servers' default `max_request_size` of 32 MiB. A text has no more characters than bytes, and
 * counting them takes no time.
 */
const maxCharacters: number = 40_000_000;

/**
 * Rejects an oversized policy, because parsing takes many times its size in memory. With blocks of one line, a million
 * characters fit in a heap of 64 MB, and a policy at the limit needs about 2 GB.
 */
export function checkPolicySize({ length }: string): void {
  if (length <= maxCharacters) return;
  throw new InvalidInputError(
    'policy',
    `has ${length} characters, but the limit is ${maxCharacters}; check that this is the right text, or split it into several policies`,
  );
}

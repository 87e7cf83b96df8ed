import { InvalidInputError } from '../core/errors.ts';
import type { HclItem, HclValue } from '../hcl/index.ts';

/**
 * Above the 1 MiB that integrated storage accepts for a value by default. Parsing takes many times the size of a text
 * in memory, and this keeps every policy within a heap of 256 MB.
 */
const maxCharacters: number = 1_100_000;

/** Several checks take quadratic time in the length of a path, and each finding repeats it. */
export const maxPathLength: number = 1024;

const advice: string = 'check that this is the right text, or split it into several policies';

export function checkPolicySize({ length }: string): void {
  if (length <= maxCharacters) return;
  throw new InvalidInputError(
    'policy',
    `has ${length} characters, but the limit is ${maxCharacters}; ${advice}`,
  );
}

/**
 * A short text can stand for a large policy, because JSON repeats a key for each object in its list, and an empty
 * block takes far more memory than text. A real block counts for about as much as its text.
 */
export function checkExpandedSize(items: readonly HclItem[]): void {
  if (sizeOfItems(items) + 6 * items.length <= 1.25 * maxCharacters) return;
  throw new InvalidInputError('policy', `has too many blocks; ${advice}`);
}

function sizeOfItems(items: readonly HclItem[]): number {
  let size = 0;
  for (const { keys, value } of items)
    size += keys.reduce((sum, key) => sum + key.text.length, 4 + sizeOf(value));
  return size;
}

function sizeOf(value: HclValue | undefined): number {
  if (value?.kind === 'object') return 2 + sizeOfItems(value.items);
  return value?.kind === 'list' ? value.values.reduce((sum, inner) => sum + sizeOf(inner), 0) : 0;
}

import type { Random } from '../controls/seeded-random.ts';
import { DroppedConnection } from '../wire/dropped-connection.ts';
import type { CharsetRule, PasswordPolicy } from './parse-password-policy.ts';

const maxCharacters = 256;
/** A server tries for one second, which is some hundred thousand passwords. */
const maxDraws = 2_000_000;

/** Generates a password that satisfies the policy. Returns the server's error if it finds none. */
export function generatePassword(
  { length, rules }: PasswordPolicy,
  random: Random,
): { readonly password: string } | { readonly problem: string } {
  const charset = [...new Set(rules.flatMap(rule => rule.charset))].sort();
  if (charset.length > maxCharacters)
    return {
      problem: 'unable to generate random characters: charset is too long: limited to 255 characters',
    };
  const wanted = rules.filter(rule => rule.minChars > 0).map(rule => [new Set(rule.charset), rule] as const);
  for (let draws = 0; draws < maxDraws; draws += length) {
    const drawn = Array.from({ length }, () => charset[random.int(charset.length)] as string);
    if (wanted.every(([set, { minChars }]) => drawn.filter(rune => set.has(rune)).length >= minChars))
      return { password: drawn.join('') };
  }
  return { problem: 'timed out generating string' };
}

/**
 * Tests a new policy as the servers do when it is written: first with the minimum of each rule, then at random. A
 * rule without characters and minimum is accepted, and the server's handler crashes on it.
 */
export function testPolicy({ length, rules }: PasswordPolicy, random: Random): void {
  const isEmpty = ({ charset }: CharsetRule): boolean => charset.length === 0;
  if (!rules.some(isEmpty)) return;
  let left = length;
  for (const rule of rules) {
    if (rule.minChars > 0 && isEmpty(rule)) throw new DroppedConnection();
    left -= Math.max(rule.minChars, 0);
  }
  for (; left > 0; left--)
    if (isEmpty(rules[random.int(rules.length)] as CharsetRule)) throw new DroppedConnection();
}

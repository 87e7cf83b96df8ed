/**
 * The wording of messages is not promised, so the contract tests of a release must pass when only that changes.
 *
 * Not compared: the words in the fields below and in `toThrow('text')`. There must still be a text, a list must still
 * have its length, and the call must still throw. Everything else is compared as the release wrote it: classes, codes,
 * other fields, the server's own `errors`, requests, each assertion with `not`, and the search for leaked secrets.
 */
import { type Assertion, expect } from 'vitest';

export const wordingFields: readonly string[] = [
  'message',
  'nextSteps',
  'missing',
  'problem',
  'refusals',
  'table',
];

/** Stands in for `expect` in assertions that mention wording. */
export const expectWording = (actual: unknown, note?: string): Assertion =>
  ignoringWords(expect(actual, note), actual);

function ignoringWords(assertion: Assertion, actual: unknown): Assertion {
  return new Proxy(assertion, {
    get(target, name: keyof Assertion) {
      if (name === 'not') return target.not;
      if (name === 'rejects' || name === 'resolves') return ignoringWords(Object(target[name]), undefined);
      return (...expected: unknown[]) => {
        const isText = typeof expected[0] === 'string' || expected[0] instanceof RegExp;
        if (isText && name === 'toThrow') return target.toThrow();
        if (isText && isSentence(actual)) return undefined;
        return Object(target)[name](...expected.map(value => withoutWords(value, name !== 'toContain')));
      };
    },
  });
}

const isSentence = (value: unknown): boolean => typeof value === 'string' && /\S\s+\S/.test(value);

function withoutWords(expected: unknown, isWording: boolean): unknown {
  if (Array.isArray(expected)) return expected.map(item => withoutWords(item, isWording));
  if (expected?.constructor === Object) {
    const fields = Object.entries(expected);
    return Object.fromEntries(
      fields.map(([name, value]) => [name, withoutWords(value, wordingFields.includes(name))]),
    );
  }
  const isTextMatcher = /^String(?:Containing|Matching)$/.test(expected?.constructor?.name ?? '');
  return isWording && (isTextMatcher || isSentence(expected)) ? expect.stringMatching(/\S/) : expected;
}

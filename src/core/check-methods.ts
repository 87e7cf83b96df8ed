import { InvalidInputError } from './errors.ts';
import { propertiesOf } from './properties-of.ts';

/**
 * Throws unless an argument has these methods. It never prints the value, which may be a credential.
 *
 * @param expected - What the argument must be, and how to get one.
 */
export function checkMethods(
  where: string,
  value: unknown,
  methods: readonly string[],
  expected: string,
): void {
  const has = (name: string): boolean => typeof propertiesOf(value)[name] === 'function';
  if (methods.every(has)) return;
  throw new InvalidInputError(where, has('then') ? 'is a promise; await it first' : `must be ${expected}`);
}

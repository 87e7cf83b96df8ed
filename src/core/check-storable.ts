import { InvalidInputError } from './errors.ts';
import { digitsOf, losesPrecision } from './json.ts';
import { Secret } from './secret.ts';

const maxDepth = 500;

/**
 * Rejects data that would not survive a round trip through JSON, and names the path of the field. Values with
 * a `toJSON` method, such as a `Date` or a `URL`, are allowed. So is `undefined`, which omits a field.
 *
 * @param doubles - True where the server stores numbers as doubles, as KV version 2 does: it rounds most
 *   integers from 2^53 on.
 * @throws {@link InvalidInputError}
 */
export function checkStorable(where: string, value: unknown, doubles: boolean): void {
  check(where, value, doubles, []);
}

function check(where: string, given: unknown, doubles: boolean, parents: readonly unknown[]): void {
  const reject = (problem: string): never => {
    throw new InvalidInputError(where, problem);
  };
  if (isBytes(given)) reject('is binary data, which JSON cannot hold; encode it, for example as base64');
  if (given instanceof Date && Number.isNaN(given.getTime())) reject('is an invalid date');
  let value = given;
  if (given instanceof Secret) value = given.reveal();
  else if (hasToJson(given)) {
    try {
      value = given.toJSON('');
    } catch (cause) {
      throw new InvalidInputError(where, 'cannot be written as JSON', { cause });
    }
  }
  switch (typeof value) {
    case 'string':
      if (!value.isWellFormed()) reject('is not well-formed Unicode; encode it, for example as base64');
      return;
    case 'number':
      if (!Number.isFinite(value)) reject(`is ${value}, which JSON cannot hold; write null or a string`);
      // From 1e21 on, JSON uses an exponent, so the number is read back as the same double.
      if (Number.isInteger(value) && !Number.isSafeInteger(value) && Math.abs(value) < 1e21)
        reject(
          `is 2^53 or more, where numbers are not exact; write ${doubles ? '' : 'a bigint or '}a string`,
        );
      return;
    case 'bigint':
      // Go and JavaScript both print the shortest digits of a double, so these are what a read would return.
      if (doubles && String(Number(value)) !== String(value))
        reject('is 2^53 or more, which this engine rounds; write a string');
      return;
    case 'undefined':
    case 'function':
    case 'symbol':
      reject(`is ${value === undefined ? 'undefined' : `a ${typeof value}`}, which JSON cannot hold`);
  }
  if (typeof value !== 'object' || value === null) return;
  const digits = doubles ? digitsOf(value) : undefined;
  if (digits !== undefined && losesPrecision(digits))
    reject('is a number that this engine rounds; write a string');
  if (parents.includes(value)) reject('is an object that contains itself');
  if (parents.length >= maxDepth) reject(`is nested more than ${maxDepth} deep`);
  const ancestors = [...parents, value];
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) check(`${where}[${at}]`, value[at], doubles, ancestors);
    return;
  }
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  const fields = Object.entries(value);
  if (kind === 'Error' || (fields.length === 0 && !serializableKinds.has(kind)))
    reject(`is a ${kind}, which JSON writes as {}; write a plain object or an array`);
  for (const [name, item] of fields) {
    if (!name.isWellFormed()) reject('has a field whose name is not well-formed Unicode');
    if (item !== undefined) check(`${where}${fieldOf(name)}`, item, doubles, ancestors);
  }
}

function hasToJson(value: unknown): value is { toJSON(key: string): unknown } {
  return (
    typeof value === 'object' && value !== null && 'toJSON' in value && typeof value.toJSON === 'function'
  );
}

function isBytes(value: unknown): boolean {
  return ArrayBuffer.isView(value) || value instanceof ArrayBuffer;
}

/** The kinds of object that may have no fields. Boxed primitives are serialized as their value. */
const serializableKinds: ReadonlySet<string> = new Set(['Object', 'Number', 'String', 'Boolean', 'Module']);

function fieldOf(name: string): string {
  return /^[\p{L}_$][\p{L}\p{N}_$]*$/u.test(name) ? `.${name}` : `[${JSON.stringify(name)}]`;
}

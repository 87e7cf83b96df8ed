import { InvalidInputError } from '../../core/errors.ts';
import { formOf } from '../../core/options/form.ts';
import { isPlainName } from '../../core/options/names.ts';
import { sharedOptions } from '../../core/options/read-options.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { hasWarned, warnOnce } from '../../core/warn-once.ts';
import { type AnyList, fieldMeantBy, hasCapital, lostLimit } from './field-list.ts';

const noList: AnyList = { fields: {} };

/**
 * Checks the request of a hand-written method. A key that its list lacks is still sent, because a newer server may know
 * it, and causes one warning. Without a complete list, only a key with a capital letter is known to be wrong.
 *
 * @param example - The right form, such as `{ key }`.
 * @throws {@link InvalidInputError} if it is no object, or has a limit only under a wrong name.
 */
export function checkRequest(
  methodName: string,
  request: unknown,
  example: string,
  list: AnyList = noList,
): void {
  const fields = propertiesOf(request);
  const form = request === undefined || request === null ? 'missing' : formOf(request);
  if (form !== undefined) {
    const advice = form === 'a promise' ? 'await it first' : `${methodName} takes ${example}`;
    throw new InvalidInputError('request', `must be an object, but is ${form}; ${advice}`);
  }
  // These fields are not the ones that are sent.
  if (typeof fields.toJSON === 'function') return;
  const unlisted = Object.entries(fields).filter(
    ([key, value]) =>
      value !== undefined && !Object.hasOwn(list.fields, key) && !Object.hasOwn(list.others ?? {}, key),
  );
  for (const entry of unlisted) {
    const lost = lostLimit(list, fields, entry);
    if (lost !== undefined)
      throw new InvalidInputError(`request.${entry[0]}`, `has no effect here; use the field "${lost}"`);
  }
  for (const [key] of unlisted) {
    if ((list.others || hasCapital(key)) && !isReported(methodName, key))
      warnOnce(warningKey(methodName, key), `${methodName}: ${problemWith(list, key)}`, 'INPUT', 'options');
  }
}

/** Returns whether {@link checkRequest} has warned of a field, so that the server's warning would say it twice. */
export function isReported(methodName: string | undefined, key: string): boolean {
  return methodName !== undefined && hasWarned(warningKey(methodName, key), 'options');
}

function warningKey(methodName: string, key: string): string {
  return `${methodName} request.${isShown(key) ? key : ''}`;
}

/** The private fields of a class are sent too. */
function isShown(key: string): boolean {
  return isPlainName(key.replace(/^_/, ''));
}

function problemWith(list: AnyList, key: string): string {
  const field = isShown(key) ? `the field "${key}"` : 'a field (name not shown, it may be a secret)';
  const meant = fieldMeantBy(list, key);
  if (meant !== undefined) return `${field} has no effect; did you mean "${meant}"?`;
  if (sharedOptions.has(key)) return `${field} has no effect; pass it with the options of the call`;
  if (!hasCapital(key))
    return `this release does not know ${field}, and a server that lacks it ignores it; check its name`;
  return `${field} has no effect; ${list.others ? 'servers have no such field' : 'the fields of servers are in snake_case'}`;
}

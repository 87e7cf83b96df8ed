import { InvalidInputError } from '../../core/errors.ts';

/**
 * Returns the name of a record for a `{+name}` parameter. Rejects a leading or trailing slash, because the
 * path cannot represent it, and the request would address the record without that slash.
 */
export function recordName<Name>(
  name: Name,
  where = 'name',
  advice = 'remove it if you mean that one',
): Name {
  if (typeof name !== 'string' || !/^\/|\/$/.test(name)) return name;
  throw new InvalidInputError(
    where,
    `starts or ends with a slash, and would reach the record without it; ${advice}`,
  );
}

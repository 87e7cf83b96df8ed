import { InvalidInputError } from '../core/errors.ts';

/**
 * Rejects unknown options. A misspelled one could send backups or keys to the wrong place, or leave them
 * unprotected.
 */
export function checkOptionNames(where: string, value: unknown, names: readonly string[]): void {
  if (typeof value !== 'object' || value === null)
    throw new InvalidInputError(where, `takes an object with "${names[0]}"`);
  const unknown = Object.keys(value).find(name => !names.includes(name));
  if (unknown !== undefined)
    throw new InvalidInputError(where, `has no option "${unknown}"; there are ${names.join(', ')}`);
}

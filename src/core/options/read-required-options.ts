import { InvalidInputError } from '../errors.ts';
import { formOf } from './form.ts';
import { readOptions } from './read-options.ts';
import { type OptionTable, wrongForm } from './table.ts';

/**
 * Reads the options of a function that is useless without them, so that a string or `null` in their place is
 * rejected. The error shows the first two options of the table.
 *
 * @param missing - The option that the error names, if it does not name the function.
 */
export function readRequiredOptions<Options extends object>(
  where: string,
  given: Options,
  table: NoInfer<OptionTable<Options>>,
  missing?: string,
): Options {
  const form = `an object of options, such as { ${Object.keys(table).slice(0, 2).join(', ')} }`;
  const advise = (value: unknown): string => {
    if (typeof value === 'object' && value !== null)
      return formOf(value) === 'a promise' ? 'await it first' : `pass ${form}`;
    throw new InvalidInputError(missing ?? where, `${missing ? `is missing; ${where} ` : ''}takes ${form}`);
  };
  if (given === undefined || given === null) advise(given);
  return readOptions(where, given, { ...table, [wrongForm]: advise });
}

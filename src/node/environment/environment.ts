import { InvalidInputError } from '../../core/errors.ts';
import { strayCharacters, strayProblem } from '../../core/stray-characters.ts';
import { warn } from '../../core/warn.ts';

/** Environment variables by name, such as `process.env`. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** A variable that is set, with its full name for error messages. */
export interface Setting {
  readonly variable: string;
  readonly value: string;
}

/**
 * Reads `BAO_NAME`, or else `VAULT_NAME`, as the OpenBao CLI does. A `BAO_` variable that is set to an empty
 * string disables its `VAULT_` counterpart.
 */
export function readSetting(environment: Environment, name: string): Setting | undefined {
  const variable = environment[`BAO_${name}`] === undefined ? `VAULT_${name}` : `BAO_${name}`;
  const value = environment[variable];
  return value === undefined || value === '' ? undefined : { variable, value };
}

/** Reads a boolean variable as strictly as the Vault and OpenBao CLIs do. */
export function readBoolean(environment: Environment, name: string): boolean {
  const setting = readSetting(environment, name);
  if (setting === undefined || /^(?:0|f|false)$/i.test(setting.value)) return false;
  if (/^(?:1|t|true)$/i.test(setting.value)) return true;
  rejectStrayCharacters(setting);
  throw new InvalidInputError(setting.variable, 'must be true or false');
}

/** Throws if a number or a boolean has stray characters, which its own error would not reveal. */
export function rejectStrayCharacters({ variable, value }: Setting): void {
  const problem = strayProblem(value);
  if (problem !== undefined) throw new InvalidInputError(variable, problem);
}

/** Warns about stray characters that make a setting ineffective. That is no error, because the program may work. */
export function warnOfStrayCharacters({ variable, value }: Setting, effect: string): void {
  const problem = strayCharacters(value);
  if (problem !== undefined) warn(`${variable} ${problem}, and ${effect}`, 'INPUT');
}

import { InvalidInputError } from '../../core/errors.ts';

export interface WrongField {
  /**
   * The path of the field, such as `mail.apiKey` or `hosts[0]`. It is empty for the configuration as a whole.
   */
  readonly field: string;
  /** The secrets that the value comes from. For a missing field, these are all that were read. */
  readonly secrets: readonly string[];
  /** What is wrong with the field, such as `must be a number`. */
  readonly problem: string;
}

/**
 * Thrown by {@link loadConfig} if the secrets do not match the schema. The code is `INVALID_INPUT`. The error
 * contains no secret values.
 */
export class ConfigError extends InvalidInputError {
  /** @internal */
  static override readonly vaultBrand: string = 'ConfigError';
  override readonly name: string = 'ConfigError';
  readonly fields: readonly WrongField[];

  constructor(fields: readonly WrongField[]) {
    const lines = fields.map(
      ({ field, secrets, problem }) =>
        `\n  ${field || 'the configuration'} ${problem} (${secrets.join(', ')})`,
    );
    super('loadConfig', `the secrets do not match the schema; correct these fields:${lines.join('')}`);
    this.fields = fields;
  }

  override toJSON(): Record<string, unknown> {
    return { ...super.toJSON(), fields: this.fields };
  }
}

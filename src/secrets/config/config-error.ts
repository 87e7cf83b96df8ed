import { InvalidInputError } from '../../core/errors.ts';

export interface WrongField {
  /** Such as `mail.apiKey` or `hosts[0]`. Empty for the configuration as a whole. */
  readonly field: string;
  /** The secrets that its value comes from. For a missing field, all that were read. */
  readonly secrets: readonly string[];
  /** Such as `must be a number`. */
  readonly problem: string;
}

/** The secrets of {@link loadConfig} do not match its schema. The code is `INVALID_INPUT`. It contains no value. */
export class ConfigError extends InvalidInputError {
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

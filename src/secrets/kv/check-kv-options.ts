import { InvalidInputError } from '../../core/errors.ts';
import { type ProtectiveOption, refuseOptions } from '../../http/request/check-options.ts';

/** Throws for options that a method cannot obey, and for a version or a list of them in place of the options. */
export function checkKvOptions(options: unknown, ...refused: readonly ProtectiveOption[]): void {
  if (options === undefined) return;
  if (typeof options === 'number' || Array.isArray(options)) {
    const problem = 'must be an object, such as { version: 2 }, { cas: 2 } or { versions: [2] }';
    throw new InvalidInputError('options', problem);
  }
  // The form of the HTTP API.
  if (Object(options).options?.cas !== undefined && Object(options).cas === undefined)
    throw new InvalidInputError(
      'options.cas',
      'has no effect here; pass { cas } without "options" around it',
    );
  refuseOptions(options, ...refused);
}

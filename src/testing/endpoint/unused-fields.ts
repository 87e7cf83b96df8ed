import { ErrorResponse, errorResponse } from '../wire/server-error.ts';
import { convertFields } from './convert-fields.ts';
import type { Call } from './engine.ts';
import type { Fields, InputOf } from './fields.ts';

/** Converts fields that a server has and the fake's endpoint does not use, so that they can still be checked. */
export function unusedInput<F extends Fields>(
  { core, request }: Call<unknown, unknown>,
  fields: F,
): InputOf<F> {
  try {
    return convertFields(fields, request.data, false, core.facts) as InputOf<F>;
  } catch (error) {
    throw error instanceof ErrorResponse ? errorResponse(`Field validation failed: ${error.text}`) : error;
  }
}

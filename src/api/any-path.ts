import type { Envelope } from '../core/envelope.ts';
import type { CallOptions } from '../http/request/route.ts';
import type { Requester } from '../routes.ts';
import { callOperation, type Verb } from './call-operation.ts';

/** Calls a path as the command line takes it, `secret/data/app`, or as a curl example has it, with `/v1/`. */
export function callPath<Data>(
  vault: Requester,
  verb: Verb,
  given: string,
  fields: object | undefined,
  options: CallOptions | undefined,
): Promise<Envelope<Data>> {
  // What is no string is refused with all other bad paths.
  const path = typeof given === 'string' ? given.replace(/^\/v1\//, '') : given;
  return callOperation(vault, { verb, path: '/{+path}', params: { path }, fields, options }) as Promise<
    Envelope<Data>
  >;
}

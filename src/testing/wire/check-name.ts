import { multiErrorResponse } from './server-error.ts';

/** Rejects a name that the pattern of the server's route does not match. */
export function checkName(name: string): string {
  if (!/^\w([\w.-]*\w)?$/.test(name)) throw multiErrorResponse('unsupported path', 404);
  return name;
}

import { multiErrorResponse } from '../wire/server-error.ts';

/** For paths that accept a trailing `/` but cannot be listed. */
export const noList: { readonly fields: Record<never, never>; run(): never } = {
  fields: {},
  run() {
    throw multiErrorResponse('unsupported operation', 405);
  },
};

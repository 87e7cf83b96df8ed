import type { Duration } from '../../core/duration.ts';
import { type OptionTable, wrongForm } from '../../core/options/table.ts';
import { writing } from './call-options.ts';
import type { CallOptions } from './route.ts';

/** A renewal without its increment still keeps a token or a lease alive, so the wrong form is not rejected. */
export const renewOptions: OptionTable<CallOptions & { readonly increment?: Duration | undefined }> = {
  increment: 'value',
  ...writing,
  ttl: { ignored: 'a renewal takes "increment"' },
  [wrongForm]: () => 'pass the new TTL as { increment: "1h" }',
};

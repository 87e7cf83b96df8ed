import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';
import { KeyFailure } from './key-failure.ts';

/** The results of a batch in its order. The status is 200, whatever failed. */
export function batchResponse(
  results: readonly (JsonObject | KeyFailure)[],
  references: readonly string[],
  failed: (failure: KeyFailure) => JsonObject,
): LogicalResponse {
  const shown = results.map((result, index) =>
    struct({
      ...(result instanceof KeyFailure ? failed(result) : result),
      reference: references[index] ?? '',
    }),
  );
  return { data: { batch_results: shown } };
}

/** The result of a request without a batch. */
export function singleResponse(results: readonly (JsonObject | KeyFailure)[]): LogicalResponse {
  const only = results[0] as JsonObject | KeyFailure;
  if (only instanceof KeyFailure) throw only.toErrorResponse();
  return { data: only };
}

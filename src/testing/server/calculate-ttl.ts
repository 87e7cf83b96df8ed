import { shortDuration } from '../wire/go-time.ts';
import { type ErrorResponse, errorResponse } from '../wire/server-error.ts';

export interface TtlRequest {
  /** The requested increment in seconds. 0 or absent if there is none. */
  readonly increment?: number;
  readonly ttl: number;
  readonly period: number;
  /** The limit of the role. */
  readonly maxTtl: number;
  readonly explicitMaxTtl: number;
  /** The limits of the mount. */
  readonly defaultSeconds: number;
  readonly maxSeconds: number;
  /** When the token or lease was created. */
  readonly startMs: number;
  readonly nowMs: number;
  /** Creates the error for a renewal past the maximum TTL, whose form depends on what is renewed. */
  readonly errorOf?: (text: string) => ErrorResponse;
}

/** The TTL of a token or lease, with the server's warnings if it is shorter than requested. */
export function calculateTtl(request: TtlRequest): {
  readonly ttl: number;
  readonly warnings: readonly string[];
} {
  const { increment = 0, explicitMaxTtl, maxSeconds, errorOf = errorResponse } = request;
  const warnings: string[] = [];
  let max = maxSeconds;
  if (request.maxTtl > 0) max = Math.min(max, request.maxTtl);
  if (explicitMaxTtl > 0) max = Math.min(max, explicitMaxTtl);

  let ttl: number;
  if (request.period > 0) {
    ttl = request.period;
    if (ttl > max) {
      warnings.push(
        `period of ${JSON.stringify(shortDuration(ttl))} exceeded the effective max_ttl of ${JSON.stringify(shortDuration(max))}; period value is capped accordingly`,
      );
      ttl = max;
    }
    if (explicitMaxTtl === 0) return { ttl, warnings };
    max = explicitMaxTtl;
  } else {
    ttl = increment > 0 ? increment : request.ttl > 0 ? request.ttl : request.defaultSeconds;
  }

  const now = Math.round(request.nowMs / 1000);
  const left = Math.round(request.startMs / 1000) + max - now;
  if (left <= 0) throw errorOf('past the max TTL, cannot renew');
  if (ttl > left) {
    warnings.push(
      `TTL of ${JSON.stringify(shortDuration(ttl))} exceeded the effective max_ttl of ${JSON.stringify(shortDuration(left))}; TTL value is capped accordingly`,
    );
    ttl = left;
  }
  return { ttl, warnings };
}

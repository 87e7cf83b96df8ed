import type { Clock } from '../core/clock.ts';
import { waitAtMost } from '../core/wait.ts';
import { type HeadersFunction, readHeaders } from '../http/request/dynamic-headers.ts';

export interface CallersClient {
  readonly clock: Clock;
  readonly hasCallerTokens?: boolean;
  readonly callerHeaders?: HeadersFunction | undefined;
}

/** These differ between callers that have the same credential. Any other header may be a credential. */
const tracingHeader = /trace|baggage|span|^(?:x-)?b3|^x-datadog|(?:request|correlation)-?id/i;
const credentialHeader = /auth|token|key|secret/i;
const timeoutMs = 100;

/**
 * Returns a text that is equal for async contexts with the same credential, or `undefined` if that cannot be known
 * quickly. It is empty if the `headers` function throws, as it may outside of a job.
 */
export async function currentCredential({
  clock,
  callerHeaders,
}: CallersClient): Promise<string | undefined> {
  if (callerHeaders === undefined) return undefined;
  const credential = credentialOf(callerHeaders).catch(() => '');
  return (await waitAtMost(timeoutMs, credential, { clock }))?.value;
}

async function credentialOf(headers: HeadersFunction): Promise<string> {
  const entries = Object.entries(readHeaders(await headers()));
  return JSON.stringify(entries.filter(([name]) => credentialHeader.test(name) || !tracingHeader.test(name)));
}

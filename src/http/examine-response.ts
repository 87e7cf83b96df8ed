import type { Context } from './context.ts';
import type { Received } from './errors/intermediary.ts';
import { addedCheck } from './request/added-check.ts';
import { mergeHeaders } from './request/headers.ts';
import { receive } from './response/receive.ts';
import type { SuspectAttempt } from './routing/gateway-routes.ts';
import { probeTimeoutMs } from './routing/probe.ts';

/**
 * Settles who has sent a response, with requests of its own. They emit no events and are not retried.
 *
 * @param clientHeaders - The `headers` of the client, which the gateway may require.
 */
export async function examineResponse(
  { options, router }: Context,
  attempt: Pick<SuspectAttempt, 'request' | 'origin' | 'received' | 'outage'>,
  clientHeaders: Readonly<Record<string, string>> | undefined,
): Promise<Received> {
  const { request, origin, received } = attempt;
  const { signal } = request.call;
  const timeoutMs = Math.min(request.timeoutMs ?? probeTimeoutMs, probeTimeoutMs);
  const limits = { signal, timeoutMs, totalTimeoutMs: timeoutMs, maxTextBytes: 2 ** 20 };
  const own = addedCheck({ headers: { 'X-Vault-Request': 'true' } });
  const headers = mergeHeaders(own.headers, clientHeaders ?? {});
  const get = async (path: string, namespace = ''): Promise<Received | undefined> => {
    try {
      const response = await options.transport({
        method: 'GET',
        origin,
        path,
        headers: namespace === '' ? headers : { ...headers, 'X-Vault-Namespace': namespace },
        streams: false,
        skipsQueue: true,
        ...limits,
      });
      return receive('GET', response, await response.text());
    } catch (error) {
      if (signal?.aborted) throw error;
      // Silence is no evidence, so the attempt keeps its own response.
      return undefined;
    }
  };
  const isOnlyOneUnrouted = (): Promise<boolean> => router.isOnlyOneUnrouted(request, origin);
  const responder = await router.gateways.examine({ ...attempt, get, isOnlyOneUnrouted });
  if (responder !== 'vault' && received.text === undefined) await received.response.stream().cancel();
  return { ...received, responder };
}

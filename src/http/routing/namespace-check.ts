import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { RequestFailedError } from '../errors/failures.ts';
import type { PreparedRequest } from '../request/prepare.ts';
import { infoOf } from './identify-node.ts';
import { briefWaitMs, longWaitMs, type Probe, untilAny } from './probe.ts';

/**
 * Returns true if the cluster has namespaces, and false if that is unknown. The community edition of Vault ignores
 * the namespace header and would use the root namespace instead.
 *
 * If no node responds to the check, a read proceeds. A write does not, because it could overwrite a secret in the
 * root namespace.
 *
 * @throws {@link RequestFailedError} `UNSUPPORTED_BY_SERVER` if the cluster has no namespaces, or, for a write, the
 *   error that prevented the check. Nothing was sent.
 */
export async function checkNamespaces(
  probeHealth: (origin: string) => Probe,
  { origins, writes }: PreparedRequest,
  exchange: Exchange,
): Promise<boolean> {
  const first = probeHealth(exchange.node);
  const probes = [first];
  const isReported = (): boolean => probes.some(({ body }) => body !== undefined);
  await first.within(origins.length > 1 ? briefWaitMs : longWaitMs);
  if (!isReported() && !first.isBlocked) {
    // The first node is queried again too, because behind a load balancer the next connection can reach
    // another node.
    probes.push(...origins.map(probeHealth));
    await untilAny(
      probes.map(probe => probe.within(longWaitMs)),
      isReported,
    );
  }
  const mayProceed = (): boolean => !writes || isReported() || probes.some(({ isBlocked }) => isBlocked);
  if (!mayProceed())
    await untilAny(
      probes.map(({ done }) => done),
      mayProceed,
    );
  const details = { ...exchange, unsent: true };
  if (probes.some(probe => infoOf(probe)?.edition === 'community')) {
    const message =
      `${describeRequest(exchange)}: ${exchange.node} is the community edition of Vault, which has no namespaces and would ` +
      'use the root instead; nothing was sent. Use a client without a namespace';
    throw new RequestFailedError('UNSUPPORTED_BY_SERVER', message, { ...details, retryable: false });
  }
  const cause = probes.findLast(({ error }) => error !== undefined)?.error;
  if (cause === undefined || mayProceed()) return isReported();
  const message = `${describeRequest(exchange)}: nothing was sent, because no node reported whether it supports namespaces: ${cause.message}`;
  throw new RequestFailedError(cause.code, message, { ...details, retryable: cause.retryable, cause });
}

import { describeRequest, type Exchange } from '../errors/describe-request.ts';
import { RequestFailedError } from '../errors/failures.ts';
import type { PreparedRequest } from '../request/prepare.ts';
import type { Facts, NodeProbes } from './node-probes.ts';

/**
 * Rejects requests to a namespace if the server does not support namespaces. The community edition of Vault
 * ignores the namespace header and would use the root namespace instead.
 */
export class NamespaceCheck {
  /** True once it is known that the cluster has namespaces. */
  passed = false;

  /**
   * If no node responds to the check, a read proceeds. A write does not, because it could overwrite a secret
   * in the root namespace.
   *
   * @throws {@link RequestFailedError} `UNSUPPORTED_BY_SERVER` if the cluster has no namespaces, or, for a
   *   write, the error that prevented the check. Nothing was sent.
   */
  async check(probes: NodeProbes, { origins, writes }: PreparedRequest, exchange: Exchange): Promise<void> {
    const first = await probes.facts(exchange.node);
    // The first node is queried again too, because behind a load balancer the next connection can reach
    // another node.
    const responses = first === 'unanswered' ? await untilOneReports(probes, origins) : [first];
    if (responses.some(facts => typeof facts === 'object' && facts.edition === 'community')) {
      const message =
        `${describeRequest(exchange)}: ${exchange.node} is the community edition of Vault, which has no namespaces and would ` +
        'use the root instead; nothing was sent. Use a client without a namespace';
      throw new RequestFailedError('UNSUPPORTED_BY_SERVER', message, {
        ...exchange,
        unsent: true,
        retryable: false,
      });
    }
    this.passed ||= responses.some(facts => typeof facts === 'object');
    const cause = probes.lastHealthError;
    if (cause !== undefined && writes && responses.every(facts => facts === 'unanswered')) {
      const message = `${describeRequest(exchange)}: nothing was sent, because no node reported whether it supports namespaces: ${cause.message}`;
      const { code, retryable } = cause;
      throw new RequestFailedError(code, message, { ...exchange, unsent: true, retryable, cause });
    }
  }
}

/** Returns the first report, without waiting for a node that is frozen, or else what became of each probe. */
async function untilOneReports(probes: NodeProbes, origins: readonly string[]): Promise<readonly Facts[]> {
  const pending = origins.map(origin => probes.facts(origin));
  const reports = pending.map(async probe => {
    const facts = await probe;
    if (typeof facts !== 'object') throw new Error(facts);
    return [facts];
  });
  return await Promise.any(reports).catch(() => Promise.all(pending));
}

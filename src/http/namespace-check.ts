import { RequestFailedError } from './failures.ts';
import type { NodeQuestions } from './node-questions.ts';
import type { Exchange } from './read-answer.ts';

/**
 * Refuses requests to a namespace if the server has none. The community edition of Vault ignores the namespace header
 * and would use the root namespace instead.
 */
export class NamespaceCheck {
  /** True once there is nothing more to find out. */
  passed = false;

  /**
   * If no node answers, this attempt goes ahead, and the next one asks again.
   *
   * @throws {@link RequestFailedError} `UNSUPPORTED_BY_SERVER` when the cluster has no namespaces. Nothing was sent.
   */
  async check(questions: NodeQuestions, origins: readonly string[], exchange: Exchange): Promise<void> {
    const first = await questions.facts(exchange.node);
    // The first node too: behind a load balancer, the next connection leads to another.
    const answers =
      first === 'unanswered' ? await Promise.all(origins.map(one => questions.facts(one))) : [first];
    if (answers.some(facts => typeof facts === 'object' && facts.edition === 'community')) {
      const message =
        `${exchange.route}: ${exchange.node} is the community edition of Vault, which has no namespaces and would ` +
        'use the root instead; nothing was sent. Use a client without a namespace';
      throw new RequestFailedError('UNSUPPORTED_BY_SERVER', message, {
        ...exchange,
        unsent: true,
        retryable: false,
      });
    }
    this.passed ||= answers.some(facts => facts !== 'unanswered');
  }
}

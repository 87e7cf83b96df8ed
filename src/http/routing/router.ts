import type { Envelope } from '../../core/envelope.ts';
import type { VaultError, VaultErrorCode } from '../../core/errors.ts';
import { waitFor } from '../../core/wait.ts';
import type { Outgoing } from '../request/prepare.ts';
import { changes } from '../request/route.ts';
import type { TransportResponse } from '../transport.ts';
import type { Consistency, Reads, Way } from './consistency.ts';
import { NamespaceCheck } from './namespace-check.ts';
import { LeaderGoneError } from './node-failures.ts';
import { type AskNode, NodeQuestions } from './node-questions.ts';

/** An attempt that was not sent yet. */
export interface Departure {
  readonly route: string;
  /** The node whose turn it is. */
  readonly node: string;
  readonly attempts: number;
  readonly reads: Reads;
  readonly signal: AbortSignal | undefined;
}

interface GoodAnswer {
  readonly response: TransportResponse;
  readonly exchange: { readonly node: string };
  readonly outgoing: Outgoing;
}

/**
 * Finds out which node has the data that a request must see, and whether the cluster has namespaces. Remembers what
 * earlier answers said about that. Most requests do not need it.
 */
export class NodeSelector {
  readonly #questions: NodeQuestions;
  readonly #consistency: Consistency;
  readonly #namespaces = new NamespaceCheck();

  constructor(ask: AskNode, consistency: Consistency) {
    this.#questions = new NodeQuestions(ask);
    this.#consistency = consistency;
  }

  /** Returns a selector for other nodes that remembers the same writes. */
  withNodes(ask: AskNode): NodeSelector {
    return new NodeSelector(ask, this.#consistency);
  }

  /** Returns false if any node can answer the request. */
  isNeeded(outgoing: Outgoing, reads: Reads): boolean {
    return this.#mustFindNode(reads) || this.#mustCheckNamespace(outgoing);
  }

  /** @throws {@link VaultError} when there is no active node and one is needed, or no namespaces. Nothing was sent. */
  async find(outgoing: Outgoing, { reads, signal, ...exchange }: Departure): Promise<Way | undefined> {
    const { route, node } = exchange;
    const questions = this.#questions;
    if (this.#mustCheckNamespace(outgoing)) {
      await waitFor(this.#namespaces.check(questions, outgoing, exchange), { signal, where: route });
    }
    if (!this.#mustFindNode(reads)) return undefined;
    const way = this.#consistency.way(node, { ...exchange, origins: outgoing.origins, reads, questions });
    return 'then' in way ? await waitFor(way, { signal, where: route }) : way;
  }

  /** Call this after a successful request. Later requests must see what it wrote. */
  succeeded({ response, exchange, outgoing }: GoodAnswer, way: Way | undefined, body: unknown): void {
    if (way !== undefined || outgoing.namespace !== '') this.#questions.served();
    if (changes(outgoing.method) ? !outgoing.ofNode : madeSomething(body)) {
      this.#consistency.wrote(exchange.node, response.header('x-vault-index'), way);
    } else if (way !== undefined) {
      this.#consistency.answered(exchange.node, response.header('x-vault-index'), way);
    }
  }

  /** Call this after an attempt failed at `node`. */
  failed(
    { method, ofNode }: Outgoing,
    error: VaultError & { readonly unsent?: boolean },
    node: string,
  ): void {
    // A gateway that refuses this too may have refused the questions only for a moment.
    if (error.code === 'PROTOCOL' || error.code === 'REDIRECT_REFUSED') this.#questions.forget(node);
    const isUnclear = error instanceof LeaderGoneError || (error.unsent !== true && unclear.has(error.code));
    if (changes(method) && !ofNode && isUnclear) this.#consistency.unsure(node);
  }

  /** Call this when a node is out of service. */
  nodeFailed(node: string): void {
    this.#questions.forget(node);
    this.#consistency.forgetActive();
  }

  /** Returns true if the server refused a header that was added here. The next attempt goes without it. */
  dropsRefusedHeader({ code, message }: VaultError): boolean {
    const refused = code === 'INVALID_REQUEST' && message.includes('header X-Vault-Forward disabled');
    if (refused) this.#consistency.mayAskToForward = false;
    return refused;
  }

  /** Call this when the active node is not active any more. */
  activeNodeLeft(): void {
    this.#consistency.forgetActive();
  }

  #mustFindNode(reads: Reads): boolean {
    return reads === 'leader' || (reads === 'own-writes' && this.#consistency.remembers);
  }

  #mustCheckNamespace({ namespace, ofNode }: Outgoing): boolean {
    return namespace !== '' && !ofNode && !this.#namespaces.passed;
  }
}

/** After these errors, a write may have been carried out. */
const unclear: ReadonlySet<VaultErrorCode> = new Set<VaultErrorCode>([
  'NETWORK',
  'TIMEOUT',
  'ABORTED',
  'PROTOCOL',
  'SERVER_ERROR',
  'NO_ACTIVE_NODE',
  'SEALED',
]);

/** Returns whether a read created a lease, a token or a wrapping token. */
function madeSomething(body: unknown): boolean {
  const { lease_id, auth, wrap_info } = (body ?? {}) as Partial<Envelope>;
  return Boolean(lease_id || auth || wrap_info);
}

import type { VaultClient } from '../client.ts';
import { isVaultError, VaultError } from '../core/errors.ts';
import { runAtMost } from '../core/wait.ts';

/** What one node answered, or the error that it gave instead. */
export type NodeAnswer<Answer> =
  | { readonly address: string; readonly answer: Answer; readonly error?: undefined }
  | { readonly address: string; readonly answer?: undefined; readonly error: VaultError };

export interface AskNodesOptions {
  readonly signal?: AbortSignal | undefined;
  /** How long one node may take for its whole answer. Default 1500. */
  readonly nodeTimeoutMs?: number | undefined;
}

/** Options for each request to a node. It is sent once: a look must not turn into a storm when a cluster is in trouble. */
export interface NodeCall {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly repeat: 'never';
}

export const defaultNodeTimeoutMs = 1500;

/**
 * For a look that is not repeated, where a slow node must not count as a dead one. A new TLS connection takes three round
 * trips, and this allows over 2 s for each.
 */
export const patientNodeTimeoutMs = 8000;

/** The limit for the next look, after a node has missed this one. Behind a slow link, a fixed limit would never be met. */
export function longerNodeTimeoutMs(nodeTimeoutMs: number): number {
  return Math.min(Math.round(nodeTimeoutMs * 1.5), 10_000);
}

/**
 * Asks every node the same at the same time, and returns one answer for each, in their order. A node that is sealed, away or
 * hangs never makes it fail or wait longer than `nodeTimeoutMs`: its answer is the error.
 *
 * @param nodes - One client that knows them all, or one client for each.
 * @param ask - Sends one request or several, with the options that it gets.
 * @throws {@link VaultError} `ABORTED` when the signal fires, and what says nothing about a node: `INVALID_INPUT`, and
 * what `ask` throws that is not a {@link VaultError}.
 */
export async function askNodes<Answer>(
  nodes: VaultClient | readonly VaultClient[],
  ask: (node: VaultClient, call: NodeCall) => Promise<Answer>,
  options: AskNodesOptions = {},
): Promise<readonly NodeAnswer<Answer>[]> {
  return await Promise.all(eachNode(nodes).map(node => askNode(node, ask, options)));
}

/** Does the same for a single node. */
export async function askNode<Answer>(
  node: VaultClient,
  ask: (node: VaultClient, call: NodeCall) => Promise<Answer>,
  { signal, nodeTimeoutMs: timeoutMs = defaultNodeTimeoutMs }: AskNodesOptions = {},
): Promise<NodeAnswer<Answer>> {
  const address = node.nodes[0] as string;
  try {
    const asking = (during: AbortSignal): Promise<Answer> =>
      ask(node, { signal: during, timeoutMs, repeat: 'never' });
    const done = await runAtMost(timeoutMs, asking, { signal, where: address });
    if (done !== undefined) return { address, answer: done.value };
    const message = `${address}: no complete answer within ${timeoutMs} ms`;
    return { address, error: new VaultError('TIMEOUT', message, { retryable: true }) };
  } catch (error) {
    if (!isVaultError(error) || error.code === 'ABORTED' || error.code === 'INVALID_INPUT') throw error;
    return { address, error };
  }
}

/** One client for each node. */
export function eachNode(nodes: VaultClient | readonly VaultClient[]): readonly VaultClient[] {
  return 'nodes' in nodes ? nodes.nodes.map(address => nodes.withNode(address)) : nodes;
}

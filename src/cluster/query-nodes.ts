import type { VaultClient } from '../client.ts';
import { VaultError } from '../core/errors.ts';
import { loginFailure } from '../core/login-failure.ts';
import { sessionOf } from '../core/session-link.ts';
import { runAtMost } from '../core/wait.ts';
import { isNodeFailure } from '../http/ignore-failure.ts';

/** The response of one node, or the error that its request failed with. */
export type NodeResult<Value> =
  | { readonly address: string; readonly response: Value; readonly error?: undefined }
  | { readonly address: string; readonly response?: undefined; readonly error: VaultError };

export interface QueryNodesOptions {
  readonly signal?: AbortSignal | undefined;
  /** The time limit for all requests to one node. Default 1,500. */
  readonly nodeTimeoutMs?: number | undefined;
}

/**
 * The options for each request to a node. Requests are not retried, so that polling does not add a retry
 * storm to a cluster that is already in trouble.
 */
export interface NodeCall {
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly repeat: 'never';
}

export const defaultNodeTimeoutMs = 1500;

/**
 * The time limit for a one-off check, in which a slow node must not be mistaken for a dead one. A new TLS
 * connection takes three round trips, and this allows over 2 s for each.
 */
export const slowNodeTimeoutMs = 8000;

/**
 * Returns the time limit for the next poll after a node has timed out. The limit grows because a node behind
 * a slow link might never meet a fixed one.
 */
export function longerNodeTimeoutMs(nodeTimeoutMs: number): number {
  return Math.min(Math.round(nodeTimeoutMs * 1.5), 10_000);
}

/**
 * Runs the same query on all nodes concurrently, and returns one result for each, in the order of the nodes.
 * A node that is sealed, unreachable or hanging yields an error result. It never makes the call fail or take
 * longer than `nodeTimeoutMs`.
 *
 * @param nodes - One client for the whole cluster, or one client for each node.
 * @param query - Sends one or more requests, using the options that it is given.
 * @throws {@link VaultError} `ABORTED` when the signal fires. Errors that say nothing about the node are
 *   rethrown too: `INVALID_INPUT`, and anything from `query` that is not a {@link VaultError}.
 */
export async function queryNodes<Value>(
  nodes: VaultClient | readonly VaultClient[],
  query: (node: VaultClient, call: NodeCall) => Promise<Value>,
  options: QueryNodesOptions = {},
): Promise<readonly NodeResult<Value>[]> {
  return await Promise.all(eachNode(nodes).map(node => queryNode(node, query, options)));
}

/** Like {@link queryNodes}, for a single node. */
export async function queryNode<Value>(
  node: VaultClient,
  query: (node: VaultClient, call: NodeCall) => Promise<Value>,
  { signal, nodeTimeoutMs: timeoutMs = defaultNodeTimeoutMs }: QueryNodesOptions = {},
): Promise<NodeResult<Value>> {
  const address = node.nodes[0] as string;
  try {
    const runQuery = (querySignal: AbortSignal): Promise<Value> =>
      query(node, { signal: querySignal, timeoutMs, repeat: 'never' });
    const done = await runAtMost(timeoutMs, runQuery, { signal, where: address });
    if (done !== undefined) return { address, response: done.value };
    const message = `${address}: no complete response within ${Math.round(timeoutMs)} ms`;
    return { address, error: explainTimeout(new VaultError('TIMEOUT', message, { retryable: true }), node) };
  } catch (error) {
    if (!isNodeFailure(error)) throw error;
    return { address, error };
  }
}

/** Like {@link queryNode}, for a response that a procedure can do without. Returns `undefined` if the node fails. */
export async function optionalRequest<Value>(
  node: VaultClient,
  query: (node: VaultClient, call: NodeCall) => Promise<Value>,
  signal: AbortSignal | undefined,
): Promise<Value | undefined> {
  return (await queryNode(node, query, { signal, nodeTimeoutMs: slowNodeTimeoutMs })).response;
}

/** A request that times out while it waits for a token says nothing about the node, unless logins hang too. */
function explainTimeout(timeout: VaultError, node: VaultClient): VaultError {
  const cause = loginFailure(sessionOf(node));
  if (cause === undefined || cause.code === 'TIMEOUT') return timeout;
  return new VaultError('SESSION_EXPIRED', `the session has no token: ${cause.message}`, {
    cause,
    retryable: true,
  });
}

/** Returns one single-node client for each node. */
export function eachNode(nodes: VaultClient | readonly VaultClient[]): readonly VaultClient[] {
  return 'nodes' in nodes ? nodes.nodes.map(address => nodes.withNode(address)) : nodes;
}

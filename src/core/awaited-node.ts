/** Lets a deadline name the node that it waited for, although it ends the wait from outside the request. */
import { amendError } from './amend-error.ts';
import { isBackground } from './background.ts';
import { isVaultError } from './errors.ts';
import { globalState } from './global-state.ts';

/** One address, or a function that lists those that are still awaited. */
type Nodes = string | (() => string);

const awaited = /* @__PURE__ */ globalState('awaited-nodes', new WeakMap<AbortSignal, Nodes>());

/** Records what the background work of `signal` waits for. A caller's own signal may serve many requests. */
export function setAwaitedNode(signal: AbortSignal | undefined, nodes: Nodes): void {
  if (signal && isBackground(signal)) awaited.set(signal, nodes);
}

/** Returns `''` if the work of `signal` waits for no node. */
export function awaitedNode(signal: AbortSignal | undefined): string {
  const nodes = (signal && awaited.get(signal)) ?? '';
  return typeof nodes === 'string' ? nodes : nodes();
}

/** The end of the message of a timeout or an abort. */
export function whileWaitingFor(node: string): string {
  return node && ` while waiting for ${node}`;
}

/** Adds the node to the message of an abort, and returns any other error as it is. */
export function withAwaitedNode(error: unknown, node: string): unknown {
  if (node === '' || !isVaultError(error, 'ABORTED')) return error;
  return amendError(error, { message: error.message + whileWaitingFor(node) });
}

/** Names the nodes during a wait for shared work, such as probes, which has a signal of its own. */
export async function awaitNodes<Value>(
  waiting: Promise<Value>,
  signal: AbortSignal | undefined,
  nodes: () => string,
): Promise<Value> {
  setAwaitedNode(signal, nodes);
  try {
    return await waiting;
  } catch (error) {
    throw withAwaitedNode(error, nodes());
  } finally {
    setAwaitedNode(signal, '');
  }
}

import { AsyncLocalStorage } from 'node:async_hooks';
import { channel } from 'node:diagnostics_channel';
import type { Transport } from '../../../../src/http/transport.ts';
import { nodeTransport } from '../../../../src/node/transport/node-transport.ts';

// Wrapping `net.connect` instead would look like a mock to the transport, which would then switch to `node:http`.
const sockets = channel('net.client.socket');
const listeners = new AsyncLocalStorage<() => void>();
const report = (): void => listeners.getStore()?.();

/** Creates the default transport of Node with pools of its own, and reports each connection that it opens. */
export function countingTransport(onConnection: () => void): Transport {
  if (!sockets.hasSubscribers) sockets.subscribe(report);
  const transport = nodeTransport();
  return request => listeners.run(onConnection, transport, request);
}

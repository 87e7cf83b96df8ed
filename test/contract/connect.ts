import { VaultClient, type VaultClientOptions } from '../../src/client.ts';
import type { Transport } from '../../src/http/transport.ts';
import { watchEvent, watchTransport } from './leak-watch.ts';
import type { SubjectNode } from './target.ts';

/** Returns a factory for clients of these nodes. Their traffic and events are checked for leaked secrets. */
export function connector(
  nodes: readonly SubjectNode[],
  transport: Transport,
  defaults?: Pick<VaultClientOptions, 'clock' | 'random'>,
): (options?: Partial<VaultClientOptions>) => VaultClient {
  return (options = {}) => {
    const [first, ...others] = nodes.map(node => node.address);
    return new VaultClient({
      address: first ?? '',
      nodes: others,
      retry: { baseDelayMs: 50 },
      ...defaults,
      ...options,
      transport: watchTransport(options.transport ?? transport),
      onEvent(event) {
        watchEvent(event);
        options.onEvent?.(event);
      },
    });
  };
}

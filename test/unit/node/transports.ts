import type { NodeTransportOptions } from '../../../src/node/transport/node-transport.ts';

/** Both implementations of the Node transport. Every behaviour is tested on each. */
export const transports: readonly (readonly [string, NodeTransportOptions])[] = [
  ['the built-in HTTP/1.1 client', { useNodeHttp: false }],
  ['node:http', { useNodeHttp: true }],
];

import type { NodeTransportOptions } from '../../../src/node/transport/node-transport.ts';

/** Both ways of the Node transport. Whatever one of them does is tested on the other too. */
export const transports: readonly (readonly [string, NodeTransportOptions])[] = [
  ['its own HTTP/1.1', { useNodeHttp: false }],
  ['node:http', { useNodeHttp: true }],
];

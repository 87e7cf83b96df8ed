import type { ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';

/** How an agent opens a connection. */
export type Connect = (
  options: ClientRequestArgs,
  created: (error: Error | null, socket: Duplex) => void,
) => Duplex | null | undefined;

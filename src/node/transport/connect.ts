import type { ClientRequestArgs } from 'node:http';
import type { Duplex } from 'node:stream';

/** The signature of an agent's `createConnection`. */
export type Connect = (
  options: ClientRequestArgs,
  created: (error: Error | null, socket: Duplex) => void,
) => Duplex | null | undefined;

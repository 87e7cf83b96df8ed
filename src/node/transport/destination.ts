import type { ConnectionOptions } from 'node:tls';
import type { ConnectionExpiry } from './connection-expiry.ts';
import type { NodeAddress } from './node-address.ts';
import type { HttpProxy } from './proxy.ts';

/** One address, and how connections to it are made and kept. */
export interface Destination {
  readonly origin: string;
  readonly address: NodeAddress;
  readonly settings: ConnectionOptions;
  readonly maxSockets: number;
  readonly proxy: HttpProxy | undefined;
  readonly expiry: ConnectionExpiry;
}

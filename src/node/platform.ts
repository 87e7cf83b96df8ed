import type { Channel } from 'node:diagnostics_channel';
import type { TlsOptions, Transport } from '../http/transport.ts';
import { socketTransport } from './transport/socket-transport.ts';

let plain: Transport | undefined;

/** The transport on Node. Clients without settings of their own share its connections. */
export function defaultTransport(tls?: TlsOptions): Transport | undefined {
  if (tls !== undefined) return socketTransport({ tls });
  plain ??= socketTransport({});
  return plain;
}

const channels = new Map<string, Channel>();

function named(name: string): Channel {
  let found = channels.get(name);
  if (found === undefined) {
    found = process.getBuiltinModule('node:diagnostics_channel').channel(`@org/vault-lifecycle:${name}`);
    channels.set(name, found);
  }
  return found;
}

/** Whether anyone listens to a diagnostics channel. */
export function observed(name: string): boolean {
  return named(name).hasSubscribers;
}

/** Tells a diagnostics channel, if anyone listens; the message is made only then. */
export function publish(name: string, message: () => object): void {
  const listeners = named(name);
  if (listeners.hasSubscribers) listeners.publish(message());
}

/** Emits a process warning, which goes to stderr and to `process.on('warning')`. */
export function warn(message: string): void {
  process.emitWarning(message);
}

/**
 * Node's own checksums, several times faster than those in plain TypeScript. Older versions of Deno and Bun load this
 * file too, have no `getBuiltinModule`, and can still read snapshots.
 */
export const nativeSums: {
  readonly hasher: (() => { update(bytes: Uint8Array): unknown; digest(): Uint8Array }) | undefined;
  readonly crc32: ((bytes: Uint8Array, previous?: number) => number) | undefined;
} = {
  get hasher() {
    const crypto = process.getBuiltinModule?.('node:crypto');
    return crypto && (() => crypto.createHash('sha256'));
  },
  get crc32() {
    return process.getBuiltinModule?.('node:zlib').crc32;
  },
};

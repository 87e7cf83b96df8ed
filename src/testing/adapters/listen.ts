import { isIPv4 } from 'node:net';
import { InvalidInputError } from '../../core/errors.ts';
import {
  aBoolean,
  anObject,
  aString,
  checkArgument,
  checkMembers,
  either,
  httpUrl,
  type Rules,
  wholeNumber,
} from '../controls/check-argument.ts';
import type { Harness } from '../dispatch/harness.ts';
import { NodeListener } from './node-listener.ts';
import { localNames, serverTls, type TlsFiles } from './tls-files.ts';

export type { TlsFiles } from './tls-files.ts';

/** Options of a fake's `listen` method. */
export interface ListenOptions {
  /**
   * The port of the first node. It increases by `portStep` for each further node. Default: any free ports.
   */
  readonly port?: number;
  /**
   * The `api_addr` that a single server advertises in its responses. Default: the address that it listens on.
   */
  readonly advertise?: string;
  /** The difference between the ports of consecutive nodes. Default 10. */
  readonly portStep?: number;
  /**
   * Enables TLS. `true` generates a certificate for 127.0.0.1 and localhost, which clients can trust through
   * `caPem` of the result.
   */
  readonly tls?: boolean | TlsFiles;
  /** The loopback address to listen on. Other addresses are rejected. Default 127.0.0.1. */
  readonly host?: string;
}

const rules: Rules<ListenOptions> = {
  port: wholeNumber(0, 65_535),
  advertise: httpUrl,
  portStep: wholeNumber(1, 65_535),
  tls: either(aBoolean, anObject),
  host: aString,
};

/** The open ports of a fake. */
export interface Listening extends AsyncDisposable {
  /** The URL of the first node. */
  readonly url: string;
  readonly urls: readonly string[];
  /** The CA certificate that clients must trust, if `tls` was `true`. */
  readonly caPem?: string;
  /** Closes every connection and port. */
  close(): Promise<void>;
}

/** Opens a port for every node. If one fails, closes the others and throws. */
export async function listen(
  harness: Harness,
  options: ListenOptions,
  onClose: () => void,
): Promise<Listening> {
  checkMembers('listen', options, rules);
  const { port = 0, portStep = 10, tls = false, host = '127.0.0.1', advertise } = options;
  if (port !== 0)
    checkArgument(
      'listen: the last port',
      port + portStep * (harness.nodes.length - 1),
      wholeNumber(1, 65_535),
    );
  if (!(isIPv4(host) && host.startsWith('127.')) && host !== '::1') {
    throw new InvalidInputError(
      'host',
      'must be 127.0.0.1 or another loopback address; the fake listens on this machine only',
    );
  }
  const secure = tls === false ? undefined : serverTls(tls, [...new Set([...localNames, host])]);
  const nodes = [...harness.nodes];
  const listeners = nodes.map(
    (node, index) =>
      new NodeListener(harness, node, {
        host,
        port: port === 0 ? 0 : port + portStep * index,
        tls: secure?.options,
      }),
  );
  const close = async (): Promise<void> => {
    await Promise.all(listeners.map(listener => listener.close()));
  };
  for (const listener of listeners) {
    try {
      await listener.open();
    } catch (error) {
      await close();
      throw error;
    }
  }
  const urls = listeners.map(listener => listener.url);
  const places = nodes.flatMap((node, index) => [
    { node, url: urls[index] as string },
    ...(advertise === undefined ? [] : [{ node, url: advertise }]),
  ]);
  for (const { node, url } of places) harness.moveTo(node, url);
  let closed = false;
  const closeOnce = async (): Promise<void> => {
    if (closed) return;
    closed = true;
    onClose();
    for (const { node, url } of places) harness.moveFrom(node, url);
    await close();
  };
  return {
    url: urls[0] ?? '',
    urls,
    ...(secure?.caPem !== undefined && { caPem: secure.caPem }),
    close: closeOnce,
    [Symbol.asyncDispose]: closeOnce,
  };
}

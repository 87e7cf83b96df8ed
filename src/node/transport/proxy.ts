import type { ConnectionOptions } from 'node:tls';
import { InvalidInputError } from '../../core/errors.ts';
import type { Connect } from './connect.ts';
import { userAgent } from './user-agent.ts';

/** A proxy that speaks HTTP, as requests need it. */
export interface HttpProxy {
  readonly host: string;
  readonly port: number;
  readonly headers: Readonly<Record<string, string>>;
  /** What to say when it cannot be reached. */
  readonly advice: string;
  /** Opens connections to a node through a tunnel (`CONNECT`). */
  tunnelTo(node: string): Connect;
}

/** A proxy that does not answer within this time is given up. */
const answersWithinMs = 30_000;

/**
 * Reads the address of a proxy, `http://user:password@host:port`; the scheme may be left out.
 *
 * @throws {@link InvalidInputError} without the password, when it is no address or another kind of proxy.
 */
export function parseProxy(address: string, where = 'proxy'): HttpProxy {
  let url: URL;
  try {
    url = new URL(address.includes('://') ? address : `http://${address}`);
  } catch {
    throw new InvalidInputError(where, 'is not a URL; write it as http://proxy.example:3128');
  }
  if (url.protocol !== 'http:') {
    const problem = `is a proxy of the kind "${url.protocol.slice(0, -1)}"; only http:// is supported`;
    throw new InvalidInputError(where, problem);
  }
  const login = `${decodeURIComponent(url.username)}:${decodeURIComponent(url.password)}`;
  const proxy: HttpProxy = {
    host: url.hostname.replace(/^\[|\]$/g, ''),
    port: Number(url.port || 80),
    headers: login === ':' ? {} : { 'Proxy-Authorization': `Basic ${Buffer.from(login).toString('base64')}` },
    advice: `the proxy ${url.host} cannot be reached; nothing was sent`,
    tunnelTo: node => tunnelThrough(proxy, url.host, node),
  };
  return proxy;
}

function tunnelThrough(proxy: HttpProxy, name: string, node: string): Connect {
  return (options, created) => {
    const fail = (advice: string, error: object): void => {
      created(Object.assign(error as Error, { advice }), undefined as never);
    };
    const asking = process.getBuiltinModule('node:http').request({
      host: proxy.host,
      port: proxy.port,
      method: 'CONNECT',
      path: node,
      headers: { Host: node, 'User-Agent': userAgent, ...proxy.headers },
      agent: false,
    });
    asking.setTimeout(answersWithinMs, () =>
      asking.destroy(Object.assign(new Error(), { code: 'ETIMEDOUT' })),
    );
    asking.on('error', error => fail(proxy.advice, error));
    asking.on('connect', ({ statusCode }, socket) => {
      asking.setTimeout(0);
      if (statusCode === 200) {
        const { connect } = process.getBuiltinModule('node:tls');
        created(null, connect({ ...(options as ConnectionOptions), socket }));
        return;
      }
      socket.destroy();
      const why = `the proxy ${name} answered ${statusCode} to a request for a connection to ${node}`;
      fail(why, Object.assign(new Error(), { code: 'PROXY_REFUSED' }));
    });
    asking.end();
    return undefined;
  };
}

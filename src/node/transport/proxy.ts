import { InvalidInputError } from '../../core/errors.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import type { Connect } from './connect.ts';
import { parseNodeAddress } from './node-address.ts';
import { maxSocksFieldBytes } from './socks-handshake.ts';
import { httpTunnel, type ProxyEndpoint, socksTunnel, withTls } from './tunnel.ts';
import { basicAuthorization, encodingAdvice, userinfoOf } from './userinfo.ts';

/** A parsed HTTP or SOCKS5 proxy. */
export interface ForwardProxy extends ProxyEndpoint {
  /** Opens connections to a node through a tunnel, with TLS unless `secure` is false. */
  tunnelTo(node: string, secure?: boolean): Connect;
}

/**
 * Parses the address of a proxy, `scheme://user:password@host:port`. The default scheme is `http`.
 *
 * @throws {@link InvalidInputError} if it is not a URL, or is another kind of proxy. The error does not include
 *   the password.
 */
export function parseProxy(address: string, where = 'proxy', signal?: AbortSignal): ForwardProxy {
  let url: URL;
  let hostUrl: URL;
  try {
    url = new URL(address.includes('://') ? address : `http://${address}`);
    // `URL` checks a host only for the schemes that it knows.
    hostUrl = /^socks/.test(url.protocol) ? new URL(`http://${url.hostname}:${url.port || 1080}`) : url;
  } catch {
    throw new InvalidInputError(
      where,
      strayProblem(address) ?? 'is not a URL; write it as http://proxy.example:3128',
    );
  }
  const protocol = url.protocol === 'socks5h:' ? 'socks5:' : url.protocol;
  if (protocol !== 'http:' && protocol !== 'https:' && protocol !== 'socks5:') {
    const problem = `is a proxy of the kind "${protocol.slice(0, -1)}"; only http://, https:// and socks5:// are supported`;
    throw new InvalidInputError(where, problem);
  }
  // The user name would be taken for the host.
  if ((url.pathname + url.search + url.hash).includes('@'))
    throw new InvalidInputError(where, `is not a URL; ${encodingAdvice}`);
  const isSocks = protocol === 'socks5:';
  const userinfo = userinfoOf(url, where);
  if (isSocks && userinfo && Object.values(userinfo).some(one => Buffer.byteLength(one) > maxSocksFieldBytes))
    throw new InvalidInputError(
      where,
      'has a user name or password of more than 255 bytes, the limit of SOCKS5',
    );
  const { secure, host, port, servername } = parseNodeAddress(hostUrl.origin);
  const failure = secure
    ? 'cannot be reached, or "tls.ca" (VAULT_CACERT) does not verify it'
    : 'cannot be reached';
  const proxy: ForwardProxy = {
    protocol,
    host,
    port,
    name: url.host,
    signal,
    headers: userinfo && !isSocks ? { 'Proxy-Authorization': basicAuthorization(userinfo) } : {},
    advice: `the proxy ${url.host} ${failure}; nothing was sent`,
    settingsFrom: ({ secureContext, ca, allowPartialTrustChain, cert, key, rejectUnauthorized }) => ({
      secureContext,
      // A host that replaces the agent ignores or extends a context that comes without its inputs.
      ...(ca && { ca, allowPartialTrustChain }),
      ...(cert && { cert, key }),
      rejectUnauthorized,
      servername,
    }),
    tunnelTo(node, secure = true) {
      const tunnel = isSocks ? socksTunnel(proxy, node, userinfo) : httpTunnel(proxy, node);
      return secure ? withTls(tunnel) : tunnel;
    },
  };
  return proxy;
}

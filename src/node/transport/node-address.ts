/** An address of a node, taken apart once for all requests to it. */
export interface NodeAddress {
  readonly secure: boolean;
  readonly host: string;
  readonly port: number;
  readonly socketPath: string | undefined;
  /** The Host header. */
  readonly authority: string;
  /** Host and port, as a proxy is asked for them. */
  readonly node: string;
  /** Goes before the path, where a proxy serves Vault below one. */
  readonly prefix: string;
  /** The name for the TLS handshake; none for a number. */
  readonly servername: string;
}

/** Reads an origin: `https://vault.example:8200`, `unix:///run/bao.sock`. */
export function parseNodeAddress(origin: string): NodeAddress {
  const socketPath = origin.startsWith('unix://') ? origin.slice('unix://'.length) : undefined;
  const url = new URL(socketPath === undefined ? origin : 'http://localhost');
  const secure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port === '' ? (secure ? 443 : 80) : Number(url.port);
  // A dot at the end, which keeps resolvers from trying other domains, has no place in the handshake: Go refuses it.
  const servername =
    secure && process.getBuiltinModule('node:net').isIP(host) === 0 ? host.replace(/\.$/, '') : '';
  return {
    secure,
    host,
    port,
    socketPath,
    authority: url.host,
    node: `${url.hostname}:${port}`,
    prefix: url.pathname === '/' ? '' : url.pathname,
    servername,
  };
}

/** The address of a node, parsed once for all requests to it. */
export interface NodeAddress {
  readonly secure: boolean;
  readonly host: string;
  readonly port: number;
  readonly socketPath: string | undefined;
  /** The Host header. */
  readonly authority: string;
  /** The host and port, as they appear in a `CONNECT` request to a proxy. */
  readonly node: string;
  /** The path prefix, for a reverse proxy that serves Vault under a subpath. */
  readonly prefix: string;
  /** The server name (SNI) for the TLS handshake. It is empty for an IP address. */
  readonly servername: string;
}

/** Parses an origin such as `https://vault.example:8200` or `unix:///run/bao.sock`. */
export function parseNodeAddress(origin: string): NodeAddress {
  const socketPath = origin.startsWith('unix://') ? origin.slice('unix://'.length) : undefined;
  const url = new URL(socketPath === undefined ? origin : 'http://localhost');
  const secure = url.protocol === 'https:';
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const port = url.port === '' ? (secure ? 443 : 80) : Number(url.port);
  // A trailing dot, which stops resolvers from trying search domains, is removed because Go rejects it in the
  // TLS handshake.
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

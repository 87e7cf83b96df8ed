/**
 * VS Code's extension host and global-agent wrap `request` of `node:http(s)`, and replace the agent of every
 * request. This file keeps the protective settings of the client's own agent in force there.
 */
import type { ClientRequest, RequestOptions } from 'node:http';
import type { ConnectionOptions, TLSSocket } from 'node:tls';
import { annotateError } from '../../core/annotate-error.ts';

/** Removes a context without `ca`, which has only Node's CAs. A host adds its own when Node creates one. */
export function withHostCas({ secureContext, ...settings }: ConnectionOptions): ConnectionOptions {
  return settings.ca ? { ...settings, secureContext } : settings;
}

/** Returns the TLS options for the requests of one pool. Hosts pass these on to their agent. */
export function requestTls(settings: ConnectionOptions): ConnectionOptions {
  return {
    ...settings,
    // Agents key their connections and TLS sessions by this option, so no other client gets those of this pool.
    sessionIdContext: process.getBuiltinModule('node:crypto').randomBytes(16).toString('hex'),
  };
}

/** An IP address has no server name, and in VS Code's tunnel Node would check the certificate for "localhost". */
export function addressCheck(host: string, settings: ConnectionOptions): ConnectionOptions | undefined {
  if (settings.servername || settings.checkServerIdentity) return undefined;
  return {
    checkServerIdentity: (_, certificate) =>
      process.getBuiltinModule('node:tls').checkServerIdentity(host, certificate),
  };
}

/** Ends a request before it is written, if the host's agent has skipped a check of the server's certificate. */
export function enforceVerification(outgoing: ClientRequest, settings: ConnectionOptions): void {
  if (!settings.rejectUnauthorized) return;
  outgoing.once('socket', (socket: TLSSocket) => {
    const verify = (): void => {
      // Node's types declare an Error here, but it is the error's code.
      const code = socket.authorizationError as unknown as string | null;
      if (code) socket.destroy(annotateError(new Error('certificate verification failed'), { code }));
      else if (settings.checkServerIdentity) {
        // A resumed session and the socket of a mock have no certificate.
        const certificate = socket.getPeerCertificate?.();
        const error = certificate?.raw && settings.checkServerIdentity(outgoing.host, certificate);
        if (error) socket.destroy(error);
      }
    };
    if (Reflect.get(socket, 'secureConnecting')) socket.prependOnceListener('secureConnect', verify);
    else verify();
  });
}

/** Starts a request with the given agent, because that of a host knows neither a Unix socket nor a SOCKS proxy. */
export function requestWithOwnAgent(
  client: { request(options: RequestOptions): ClientRequest },
  options: RequestOptions,
): ClientRequest {
  const http = process.getBuiltinModule('node:http');
  // global-agent is no `Agent`. It connects to its proxy at once, and leaks that connection if the request ends.
  if (http.globalAgent instanceof http.Agent) {
    // Most tracers see only this function, so it is preferred.
    const outgoing = client.request(options);
    const agent = Reflect.get(outgoing, 'agent');
    // nock 13 has no agent. nock 14 and MSW 2 wrap the given one.
    if (!agent || (agent.customAgent ?? agent) === options.agent) return outgoing;
    outgoing.on('error', () => {}).destroy();
  }
  return new http.ClientRequest(options);
}

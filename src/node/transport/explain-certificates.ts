import type { Agent } from 'node:http';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { annotateError } from '../../core/annotate-error.ts';
import type { Connect } from './connect.ts';

/**
 * Makes an agent add `advice` to a handshake error that is caused by an expired or not yet valid certificate,
 * either the server's or the client's. Node's error has no dates, and the certificates are no longer
 * accessible after it.
 */
export function explainCertificates(agent: Agent): void {
  const connect: Connect = agent.createConnection.bind(agent);
  agent.createConnection = (options, created) => {
    const socket = connect(options, (error, later) => {
      if (error === null) explainSocketErrors(later as TLSSocket);
      created?.(error, later);
    });
    if (socket) explainSocketErrors(socket as TLSSocket);
    return socket;
  };
}

function explainSocketErrors(socket: TLSSocket): void {
  // Node verifies the server's certificate on this event, after this listener. `getPeerX509Certificate` must
  // not be called here, because Node's verification then finds no names in the certificate.
  socket.prependOnceListener('secure', () => {
    const server = outOfDate(socket.getPeerCertificate());
    const own = outOfDate(socket.getCertificate());
    if (server === undefined && own === undefined) return;
    socket.prependOnceListener('error', (error: NodeJS.ErrnoException) => {
      const { code = '' } = error;
      if (server !== undefined && /^CERT_(?:HAS_EXPIRED|NOT_YET_VALID)$/.test(code)) {
        const advice = `the server's certificate ${server}; renew it on the server, or check this machine's clock`;
        annotateError(error, { advice });
      } else if (own !== undefined && code.includes('_ALERT_')) {
        const advice = `the server rejected the client's certificate, which ${own}; renew "tls.cert" (VAULT_CLIENT_CERT)`;
        annotateError(error, { advice });
      }
    });
  });
}

function outOfDate(certificate: PeerCertificate | object | null): string | undefined {
  if (certificate === null || !('valid_to' in certificate)) return undefined;
  const [from, to] = [new Date(certificate.valid_from), new Date(certificate.valid_to)];
  if (to.getTime() < Date.now()) return `has expired on ${to.toISOString()}`;
  if (from.getTime() > Date.now()) return `is not valid before ${from.toISOString()}`;
  return undefined;
}

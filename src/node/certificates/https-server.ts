import type { RequestListener } from 'node:http';
import type { Server, ServerOptions } from 'node:https';
import type { SecureContextOptions, Server as TlsServer } from 'node:tls';
import { InvalidInputError } from '../../core/errors.ts';
import type { RenewingCertificate } from '../../engines/pki/certificate-types.ts';
import { contextOptions, followCertificate, type WithCertificate } from './follow-certificate.ts';

/**
 * Returns a `node:https` server that presents the newest certificate to each new connection. Open connections go on.
 *
 * @param options - Those of `https.createServer`. For mutual TLS, pass `{ requestCert: true, trustIssuer: true }`.
 */
export function httpsServer(
  certificate: RenewingCertificate,
  options: WithCertificate<ServerOptions> = {},
  listener?: RequestListener,
): Server {
  checkOptions(options);
  const server = process.getBuiltinModule('node:https').createServer(options, listener);
  serveCertificate(server, certificate, options);
  return server;
}

/** Settings that restrict peers, and that `setSecureContext` resets unless it gets them again. */
const restrictions = ['ca', 'crl', 'ciphers', 'minVersion'] as const;

/**
 * Gives an existing TLS server the certificate now and after every renewal: HTTP/2, `node:tls`, or the server of a
 * framework. Returns a function that stops it.
 *
 * @param options - The TLS options that the server was created with. Node forgets them with each new certificate.
 * @throws {@link InvalidInputError} if the server would lose its `ca`, `crl`, `ciphers` or `minVersion`.
 */
export function serveCertificate(
  server: Pick<TlsServer, 'setSecureContext'>,
  certificate: RenewingCertificate,
  options: WithCertificate<SecureContextOptions> = {},
): () => void {
  if (typeof server?.setSecureContext !== 'function') {
    throw new InvalidInputError(
      'server',
      'must be a server of node:https, node:tls or http2.createSecureServer',
    );
  }
  checkOptions(options);
  const kept = { ...options, ca: options.ca || options.trustIssuer };
  const lost = restrictions.find(name => Reflect.get(server, name) && !kept[name]);
  if (lost !== undefined) {
    throw new InvalidInputError(
      `options.${lost}`,
      'the server has this setting and would lose it; pass it here too',
    );
  }
  return followCertificate(certificate, version => server.setSecureContext(contextOptions(version, options)));
}

function checkOptions(options: unknown): void {
  if (typeof options === 'object' && options !== null) return;
  throw new InvalidInputError('options', 'must be an object; pass {} for none');
}

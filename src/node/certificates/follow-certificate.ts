import type { SecureContextOptions } from 'node:tls';
import { InvalidInputError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import type {
  CertificateHandle,
  CertificateVersion,
  RenewingCertificate,
} from '../../engines/pki/certificate-types.ts';

/** Node's options without those that the certificate supplies. */
export type WithCertificate<Options> = Omit<Options, 'cert' | 'key' | 'pfx' | 'secureContext'> & {
  /**
   * Trusts the authorities of the certificate itself, and `ca`, instead of the public ones. For mutual TLS between
   * services under one root. Default false.
   */
  readonly trustIssuer?: boolean | undefined;
};

export function checkCertificate(certificate: RenewingCertificate): void {
  if (typeof certificate?.renew === 'function') return;
  throw new InvalidInputError('certificate', 'must be the result of "await certificate(session, …)"');
}

/** Calls `use` now and with every new certificate. Returns a function that stops it. */
export function followCertificate(
  certificate: RenewingCertificate | CertificateHandle,
  use: (version: CertificateVersion) => void,
): () => void {
  checkCertificate(certificate);
  use(certificate.current);
  const onError = (error: unknown): void =>
    process.emitWarning(`the new certificate cannot be used: ${messageOf(error)}`);
  if ('onChange' in certificate) return certificate.onChange(use, { onError });
  return certificate.onEvent(({ type }) => {
    if (type === 'issued') use(certificate.current);
  });
}

export function contextOptions(
  version: CertificateVersion,
  options: WithCertificate<SecureContextOptions>,
): SecureContextOptions {
  const ca = options.trustIssuer ? [version.ca, options.ca ?? []].flat() : options.ca;
  return { ...options, ca, cert: version.cert, key: version.key.reveal() };
}

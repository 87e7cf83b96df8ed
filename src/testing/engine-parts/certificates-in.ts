import { X509Certificate } from 'node:crypto';
import { pemBlocks } from '../x509/pem.ts';

/** The certificates that a server adds to a pool from this text. It skips every other block. */
export function certificatesIn(pem: unknown): readonly X509Certificate[] {
  return pemBlocks(String(pem))
    .filter(({ type, hasHeaders }) => type === 'CERTIFICATE' && !hasHeaders)
    .flatMap(({ bytes }) => parseCertificate(bytes) ?? []);
}

/** The certificate of these DER bytes, or `undefined` if they are anything else. */
export function parseCertificate(bytes: Buffer): X509Certificate | undefined {
  try {
    const certificate = new X509Certificate(bytes);
    // Unlike Go, OpenSSL also accepts trailing bytes and PEM here.
    return certificate.raw.equals(bytes) ? certificate : undefined;
  } catch {
    // OpenSSL has many codes for a malformed certificate, and this call fails for no other reason.
    return undefined;
  }
}

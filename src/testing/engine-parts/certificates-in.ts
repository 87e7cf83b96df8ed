import { X509Certificate } from 'node:crypto';

/** The certificates in a PEM string that can be read. */
export function certificatesIn(pem: unknown): readonly X509Certificate[] {
  return (String(pem).match(/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----/gs) ?? []).flatMap(
    block => {
      try {
        return [new X509Certificate(block)];
      } catch {
        return [];
      }
    },
  );
}

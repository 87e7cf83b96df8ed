import type { Place } from '../../endpoint/engine.ts';
import { expiryMsOf } from './certificate-response.ts';
import { issuerOf, type Revocation, rebuildCrls } from './crl.ts';
import { allIssuers, issuersConfig, removeIssuer } from './issuers.ts';

/** A buffer is the number of seconds for which something is kept after it has expired. */
export interface TidySettings {
  readonly tidy_cert_store: boolean;
  readonly tidy_revoked_certs: boolean;
  readonly tidy_revoked_cert_issuer_associations: boolean;
  readonly tidy_expired_issuers: boolean;
  readonly safety_buffer: number;
  readonly revoked_safety_buffer: number;
  readonly issuer_safety_buffer: number;
}

export type TidyCounts = Record<
  'cert_store_deleted_count' | 'revoked_cert_deleted_count' | 'missing_issuer_cert_count',
  number
>;

/** Removes expired certificates, revocations and issuers. The default issuer is never removed. */
export function tidy({ storage, core }: Place, settings: TidySettings): TidyCounts {
  const isPast = (pem: string, buffer: number): boolean => core.now() - expiryMsOf(pem) > buffer * 1000;
  const revocationOf = (serial: string): Revocation => storage.get(`revoked/${serial}`) as Revocation;
  const revoked = new Set(storage.list('revoked/'));

  const certificates = (settings.tidy_cert_store ? storage.list('certs/') : []).filter(serial =>
    isPast(
      storage.get(`certs/${serial}`) as string,
      revoked.has(serial) ? settings.revoked_safety_buffer : settings.safety_buffer,
    ),
  );
  const revocations = (settings.tidy_revoked_certs ? [...revoked] : []).filter(serial =>
    isPast(revocationOf(serial).pem, settings.revoked_safety_buffer),
  );
  const orphans = (settings.tidy_revoked_cert_issuer_associations ? [...revoked] : []).filter(
    serial => !allIssuers(storage).some(({ id }) => id === revocationOf(serial).issuerId),
  );
  const issuers = (settings.tidy_expired_issuers ? allIssuers(storage) : []).filter(
    ({ id, pem }) => id !== issuersConfig(storage).default && isPast(pem, settings.issuer_safety_buffer),
  );

  for (const serial of orphans) {
    const revocation = revocationOf(serial);
    storage.put(`revoked/${serial}`, {
      ...revocation,
      issuerId: issuerOf(storage, revocation.pem)?.id ?? '',
    });
  }
  for (const serial of new Set([...certificates, ...revocations])) storage.delete(`certs/${serial}`);
  for (const serial of revocations) storage.delete(`revoked/${serial}`);
  for (const issuer of issuers) removeIssuer(storage, issuer);
  if (revocations.length + issuers.length > 0) rebuildCrls(storage, core.now());
  return {
    cert_store_deleted_count: certificates.length,
    revoked_cert_deleted_count: revocations.length,
    missing_issuer_cert_count: orphans.length,
  };
}

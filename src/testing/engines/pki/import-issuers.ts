import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import type { Answer } from '../../endpoint/logical-response.ts';
import { refuse } from '../../wire/server-error.ts';
import { rebuildCrl } from './crl.ts';
import { addIssuer, allIssuers, type Issuer } from './issuers.ts';
import { urlWarnings } from './url-routes.ts';

export function parseCertificate(pem: string): X509Certificate {
  try {
    return new X509Certificate(pem);
  } catch {
    throw refuse('certificate could not be parsed: x509: malformed certificate');
  }
}

/** Adds the certificates of a bundle as issuers, each with the stored key that fits it. */
export function importIssuers({ storage, core }: Call<unknown>, bundle: string): Answer {
  const blocks = bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? [bundle];
  const existing: Issuer[] = [];
  const imported: Issuer[] = [];
  for (const [index, certificate] of blocks.map(parseCertificate).entries()) {
    if (!certificate.ca)
      throw refuse(`Error parsing issuer ${index}: Refusing to import non-CA certificate\n${certificate}`);
    const pem = certificate.toString().trim();
    const known = allIssuers(storage).find(issuer => issuer.pem === pem);
    if (known) {
      existing.push(known);
      continue;
    }
    const fits = (id: string): boolean =>
      certificate.checkPrivateKey(createPrivateKey(storage.get(`key/${id}`) as string));
    const issuer = { id: core.random.uuid(), name: '', pem, keyId: storage.list('key/').find(fits) ?? '' };
    addIssuer(storage, issuer);
    imported.push(issuer);
  }
  rebuildCrl(storage, core.now());
  const ids = (issuers: Issuer[]): string[] | null =>
    issuers.length === 0 ? null : issuers.map(({ id }) => id);
  const mapping = Object.fromEntries([...existing, ...imported].map(({ id, keyId }) => [id, keyId]));
  return {
    data: {
      existing_issuers: ids(existing),
      existing_keys: null,
      imported_issuers: ids(imported),
      imported_keys: null,
      mapping,
    },
    warnings: urlWarnings(storage),
  };
}

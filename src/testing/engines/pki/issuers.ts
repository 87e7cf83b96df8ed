import { X509Certificate } from 'node:crypto';
import type { Storage } from '../../storage/storage.ts';
import { refuseMulti } from '../../wire/server-error.ts';
import { type Signer, signerOf } from '../../x509/documents.ts';
import { authorityAccess, crlLocations } from '../../x509/extensions.ts';

/** An authority. `keyId` is empty for one that only completes a chain. */
export type Issuer = {
  readonly id: string;
  readonly name: string;
  readonly pem: string;
  readonly keyId: string;
};

export type Urls = Readonly<
  Record<'issuing_certificates' | 'crl_distribution_points' | 'ocsp_servers', readonly string[]>
>;

export const noDefaultIssuer = 'no default issuer currently configured';

export function allIssuers(storage: Storage): readonly Issuer[] {
  return storage.get<readonly Issuer[]>('issuers') ?? [];
}

export function addIssuer(storage: Storage, issuer: Issuer): void {
  storage.put('issuers', [...allIssuers(storage), issuer]);
}

/** Finds an issuer that can sign, by name or id. The oldest is the default. */
export function findIssuer(storage: Storage, reference = 'default'): Issuer | undefined {
  return allIssuers(storage).find(
    ({ id, name, keyId }) => keyId !== '' && ['default', id, name].includes(reference),
  );
}

export function signingIssuer(storage: Storage, reference = 'default'): Issuer & { readonly signer: Signer } {
  const issuer = findIssuer(storage, reference);
  if (issuer)
    return { ...issuer, signer: signerOf(issuer.pem, storage.get(`key/${issuer.keyId}`) as string) };
  const reason =
    reference === 'default' ? noDefaultIssuer : `unable to find PKI issuer for reference: ${reference}`;
  throw refuseMulti(`could not fetch the CA certificate (was one set?): ${reason}`);
}

export function isSignedBy(pem: string, issuerPem: string): boolean {
  return new X509Certificate(pem).verify(new X509Certificate(issuerPem).publicKey);
}

/** An issuer and those above it. */
export function chainOf(storage: Storage, issuer: Issuer): string[] {
  const chain = [issuer.pem];
  for (const below of chain) {
    const above = allIssuers(storage).find(({ pem }) => !chain.includes(pem) && isSignedBy(below, pem));
    if (above) chain.push(above.pem);
  }
  return chain;
}

/** What `config/urls` adds to every certificate. */
export function urlExtensions(storage: Storage): Buffer[] {
  const urls = storage.get<Urls>('urls');
  if (urls === undefined) return [];
  return [
    ...authorityAccess(urls.ocsp_servers, urls.issuing_certificates),
    ...crlLocations(urls.crl_distribution_points),
  ];
}

import { type CertificateFields, readCertificate } from './read-certificate.ts';

/**
 * Returns the CA certificates to present to peers, without roots and expired ones. A peer stops at a root
 * that it does not know, even if a cross-signed copy would lead to one that it trusts.
 */
export function presentedChain(chain: readonly string[], nowMs: number): readonly string[] {
  return chain.filter(pem => {
    const authority = readCertificate(pem);
    return authority === undefined || (!isIssuedBy(authority, authority) && authority.notAfterMs > nowMs);
  });
}

/** Returns the CA whose expiry breaks the last valid path from a certificate to the top of its chain. */
export function limitingAuthority(pem: string, chain: readonly string[]): CertificateFields | undefined {
  const leaf = readCertificate(pem);
  const authorities = chain.flatMap(each => readCertificate(each) ?? []);
  if (leaf === undefined || isTop(leaf, authorities)) return undefined;
  return authorities
    .toSorted((one, other) => other.notAfterMs - one.notAfterMs)
    .find(({ notAfterMs }) => hasPath(leaf, authorities, notAfterMs));
}

function hasPath(leaf: CertificateFields, authorities: readonly CertificateFields[], atMs: number): boolean {
  const reached = new Set([leaf]);
  for (const below of reached) {
    if (isTop(below, authorities)) return true;
    for (const above of authorities)
      if (above.notAfterMs >= atMs && isIssuedBy(below, above)) reached.add(above);
  }
  return false;
}

/** Whether this is the top of a chain: a root, or an intermediate whose root the engine does not know. */
function isTop(one: CertificateFields, authorities: readonly CertificateFields[]): boolean {
  return isIssuedBy(one, one) || !authorities.some(above => isIssuedBy(one, above));
}

/** Compares key ids as well as names, because a new root may have the same name as the old one. */
function isIssuedBy(
  { issuer, issuerKeyId }: CertificateFields,
  { subject, keyId }: CertificateFields,
): boolean {
  return issuer === subject && (issuerKeyId === '' || keyId === '' || issuerKeyId === keyId);
}

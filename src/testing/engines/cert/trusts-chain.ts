import type { X509Certificate } from 'node:crypto';
import { certificatesIn } from '../../engine-parts/certificates-in.ts';
import { globMatches } from '../../engine-parts/glob-matches.ts';
import type { JsonObject } from '../../wire/json.ts';

/** The values of one attribute of the subject, such as `CN`. */
export function subjectPart(certificate: X509Certificate, name: 'CN' | 'O' | 'OU'): readonly string[] {
  return [certificate.toLegacyObject().subject?.[name] ?? []].flat();
}

export function isValidAt({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return Date.parse(validFrom) <= nowMs && nowMs <= Date.parse(validTo);
}

/** Whether a client's chain leads to a certificate of the role. */
export function trustsChain(role: JsonObject, chain: readonly X509Certificate[], nowMs: number): boolean {
  const trusted = certificatesIn(role['certificate']);
  const [own] = chain;
  if (own === undefined) return false;
  if (trusted.some(one => one.raw.equals(own.raw))) return true;
  for (const [index, certificate] of chain.entries()) {
    const isIssuer = (one: X509Certificate | undefined): boolean =>
      one?.ca === true &&
      isValidAt(one, nowMs) &&
      certificate.checkIssued(one) &&
      certificate.verify(one.publicKey);
    if (trusted.some(isIssuer)) return true;
    if (!isIssuer(chain[index + 1])) break;
  }
  return false;
}

/** Whether a certificate has the names that the role requires. */
export function hasNames(role: JsonObject, certificate: X509Certificate): boolean {
  const alternatives = (kind: string): readonly string[] =>
    (certificate.subjectAltName ?? '')
      .split(', ')
      .flatMap(name => (name.startsWith(kind) ? [name.slice(kind.length)] : []));
  const names = {
    allowed_common_names: subjectPart(certificate, 'CN'),
    allowed_dns_sans: alternatives('DNS:'),
    allowed_email_sans: alternatives('email:'),
    allowed_names: [...subjectPart(certificate, 'CN'), ...alternatives('DNS:'), ...alternatives('email:')],
    allowed_organizational_units: subjectPart(certificate, 'OU'),
    allowed_organizations: subjectPart(certificate, 'O'),
    allowed_uri_sans: alternatives('URI:'),
  };
  return Object.entries(names).every(([field, values]) => {
    const globs = (role[field] ?? []) as readonly string[];
    return globs.length === 0 || globs.some(glob => values.some(value => globMatches(glob, value)));
  });
}

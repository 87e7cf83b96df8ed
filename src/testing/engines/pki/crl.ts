import { X509Certificate } from 'node:crypto';
import type { Storage } from '../../storage/storage.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { writeCrl } from '../../x509/documents.ts';
import { allIssuers, findIssuer, type Issuer, isSignedBy, signerFor, usagesOf } from './issuers.ts';

/** `issuerId` is empty, or names a deleted issuer, if the issuer is no longer in the mount. */
export type Revocation = { readonly pem: string; readonly atMs: number; readonly issuerId: string };

/** By the id of the issuer. */
type Crls = Readonly<Record<string, string>>;

export function issuerOf(storage: Storage, pem: string, id = ''): Issuer | undefined {
  const issuers = allIssuers(storage);
  return issuers.find(each => each.id === id) ?? issuers.find(each => isSignedBy(pem, each.pem));
}

function signsCrls(issuer: Issuer): boolean {
  return issuer.keyId !== '' && usagesOf(issuer).includes('crl-signing');
}

/** A renewed issuer has the key and the subject of its predecessor, and servers give both the same list. */
function sharesCrl(one: Issuer, other: Issuer | undefined): boolean {
  const subjectOf = ({ pem }: Issuer): string => new X509Certificate(pem).subject;
  return one.keyId === other?.keyId && subjectOf(one) === subjectOf(other);
}

/** Certificates whose issuer was deleted go on the list of the default issuer. */
function buildCrls(storage: Storage, nowMs: number): Crls {
  const revocations = storage.list('revoked/').map(serial => storage.get(`revoked/${serial}`) as Revocation);
  const listOf = ({ pem, issuerId }: Revocation): Issuer | undefined =>
    issuerOf(storage, pem, issuerId) ?? findIssuer(storage);
  return Object.fromEntries(
    allIssuers(storage)
      .filter(signsCrls)
      .map(issuer => {
        const revoked = revocations.filter(each => sharesCrl(issuer, listOf(each)));
        return [issuer.id, writeCrl(signerFor(storage, issuer), nowMs, revoked)];
      }),
  );
}

/** Stores the revocation list of each issuer. As on servers, reading a list does not renew it. */
export function rebuildCrls(storage: Storage, nowMs: number): void {
  storage.put('crls', { ...storage.get<Crls>('crls'), ...buildCrls(storage, nowMs) });
}

export function crlProblems(storage: Storage): string[] {
  return allIssuers(storage)
    .filter(issuer => issuer.keyId !== '' && !signsCrls(issuer))
    .map(
      ({ id }) =>
        `warning from local CRL rebuild: Issuer equivalency set with associated keys lacked an issuer with CRL Signing KeyUsage; refusing to rebuild CRL for this group of issuers: ${id}`,
    );
}

/** The warnings that servers return after they rebuild the CRLs. */
export function crlWarnings(storage: Storage): string[] {
  return crlProblems(storage).map((text, index) => `Warning ${index + 1} during CRL rebuild: ${text}`);
}

/** Snapshots from before 0.5.0 have no list for each issuer, so theirs are built on demand. */
export function findCrl(storage: Storage, { id }: Issuer, nowMs: number): string | undefined {
  return (storage.get<Crls>('crls') ?? buildCrls(storage, nowMs))[id];
}

export function rejectMissingCrl({ id }: Issuer, reference: string): never {
  throw errorResponse(`unable to find CRL for issuer: id:${id}/ref:${reference}`, 500);
}

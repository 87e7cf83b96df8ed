import type { Storage } from '../../storage/storage.ts';
import { writeCrl } from '../../x509/documents.ts';
import { findIssuer, signingIssuer } from './issuers.ts';

export type Revocation = { readonly pem: string; readonly atMs: number; readonly issuerId: string };

/** Stores the revocation list of the default issuer. As on servers, reading it does not renew it. */
export function rebuildCrl(storage: Storage, nowMs: number): void {
  if (findIssuer(storage) === undefined) return;
  const { id, signer } = signingIssuer(storage);
  const all = storage.list('revoked/').map(serial => storage.get(`revoked/${serial}`) as Revocation);
  const revoked = all.filter(({ issuerId }) => issuerId === id);
  storage.put('crl', writeCrl(signer, nowMs, revoked));
}

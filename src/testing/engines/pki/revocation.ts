import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import { goTime } from '../../wire/go-time.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { pemBlocks, toPem } from '../../x509/pem.ts';
import { expiryMsOf, serialOf } from './certificate-response.ts';
import { crlWarnings, issuerOf, type Revocation, rebuildCrls } from './crl.ts';
import { allIssuers } from './issuers.ts';
import { readCertificate } from './read-blocks.ts';

export function storedSerial(serial: string): string {
  return serial.toLowerCase().replaceAll('-', ':');
}

export function revocationTimes(revocation?: Revocation): JsonObject {
  return {
    revocation_time: Math.floor((revocation?.atMs ?? 0) / 1000),
    revocation_time_rfc3339: revocation ? goTime(revocation.atMs) : '',
  };
}

/** Returns `undefined` for a certificate that has expired, or does within two seconds. */
export function revokeCertificate(storage: Storage, pem: string, atMs: number): Revocation | undefined {
  const serial = serialOf(pem);
  const itself = allIssuers(storage).find(issuer => issuer.pem === pem);
  if (itself) throw errorResponse(`adding issuer (id: ${itself.id}) to its own CRL is not allowed`);
  const known = storage.get<Revocation>(`revoked/${serial}`);
  if (known || expiryMsOf(pem) < atMs + 2000) return known;
  const revocation = { pem, atMs, issuerId: issuerOf(storage, pem)?.id ?? '' };
  storage.put(`certs/${serial}`, pem);
  storage.put(`revoked/${serial}`, revocation);
  rebuildCrls(storage, atMs);
  return revocation;
}

/** Reads a certificate from a request. It must be stored in the mount, or be signed by one of its issuers. */
function presentedCertificate(storage: Storage, text: string): string {
  if (text.length < 75)
    throw multiErrorResponse(
      'provided certificate data was too short; perhaps a path was passed to the API rather than the contents of a PEM file',
    );
  const [block] = pemBlocks(text);
  if (block === undefined) throw multiErrorResponse('certificate contains no PEM data');
  const certificate = readCertificate(block.bytes);
  if (typeof certificate === 'string')
    throw multiErrorResponse(`certificate could not be parsed: ${certificate}`);
  const pem = toPem('CERTIFICATE', certificate.raw);
  if (storage.get(`certs/${serialOf(pem)}`) === pem || issuerOf(storage, pem)) return pem;
  throw multiErrorResponse(
    'unable to verify signature on presented cert from any present issuer in this mount; certificates from previous CAs will need to have their issuing CA and key re-imported if revocation is necessary',
  );
}

export function revoke({
  input,
  storage,
  core,
}: Call<{ readonly serial_number?: string; readonly certificate?: string }>): LogicalResponse {
  const { serial_number = '', certificate } = input;
  if (!serial_number && !certificate)
    throw errorResponse('The serial number or certificate to revoke must be provided.');
  if (serial_number && certificate)
    throw errorResponse('Must provide either the certificate or the serial to revoke; not both.');
  const pem = certificate
    ? presentedCertificate(storage, certificate)
    : storage.get<string>(`certs/${storedSerial(serial_number)}`);
  if (pem === undefined) throw errorResponse(`certificate with serial ${serial_number} not found.`);
  const wasRevoked = storage.get(`revoked/${serialOf(pem)}`) !== undefined;
  const revocation = revokeCertificate(storage, pem, core.now());
  if (revocation)
    return {
      data: { ...revocationTimes(revocation), state: 'revoked' },
      warnings: wasRevoked ? [] : crlWarnings(storage),
    };
  const advice = core.facts.openbao
    ? ". Enable 'AllowExpiredCertRevocation' to allow revoking expired certificates."
    : '';
  return {
    data: null,
    warnings: [`certificate with serial ${serialOf(pem)} already expired; refusing to add to CRL${advice}`],
  };
}

import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { fromPem } from '../../x509/pem.ts';
import { listPage, pageFields, pageOf } from '../list-page.ts';
import { authorityOf } from './certificate-response.ts';
import { crlWarnings, findCrl, type Revocation, rebuildCrls, rejectMissingCrl } from './crl.ts';
import { chainOf, findIssuer, noKeyFor, noSuchIssuer } from './issuers.ts';
import { revocationTimes, revoke, storedSerial } from './revocation.ts';

type Published = 'ca' | 'ca_chain' | 'crl';

function published(call: Call<unknown>, what: Published): string | undefined {
  const issuer = findIssuer(call.storage);
  if (!issuer?.keyId) return undefined;
  if (what === 'crl') return findCrl(call.storage, issuer, call.core.now());
  return what === 'ca' ? issuer.pem : chainOf(call.storage, issuer).join('\n');
}

function rejectUnpublished({ storage }: Call<unknown>, what: Published): never {
  const issuer = findIssuer(storage);
  if (issuer === undefined) throw errorResponse(noSuchIssuer(), what === 'crl' ? 500 : 400);
  if (what === 'crl') rejectMissingCrl(issuer, 'default');
  throw errorResponse(noKeyFor(issuer));
}

function download(
  what: Published,
  format: 'pem' | 'der',
  contentType: string,
): EndpointSpec<string, Record<never, never>> {
  return {
    fields: {},
    unauthenticated: true,
    run(call) {
      const pem = published(call, what) ?? '';
      return {
        status: pem === '' ? 204 : 200,
        raw: { contentType, body: format === 'pem' ? Buffer.from(pem) : fromPem(pem) },
      };
    },
  };
}

function readPublished(call: Call<unknown>, what: Published): LogicalResponse {
  const certificate = published(call, what) ?? rejectUnpublished(call, what);
  return {
    data: {
      certificate,
      ...(what !== 'crl' && authorityOf(certificate, call.core.facts)),
      ...revocationTimes(),
      ...(what === 'ca_chain' && { ca_chain: certificate }),
    },
  };
}

/** OpenBao compares `after` with the names in its storage, which have hyphens in place of the colons. */
function listSerials(
  call: Call<{ readonly after?: string; readonly limit?: number }>,
  folder: string,
): LogicalResponse {
  const serials = call.storage.list(folder);
  if (!call.core.facts.openbao) return listPage(call, serials);
  const { after = '', limit = 0 } = call.input;
  const names = serials.map(serial => serial.replaceAll(':', '-'));
  return { data: { keys: pageOf(names, after, limit).map(storedSerial) } };
}

export const certificateRoutes: RouteTable = endpoints({
  'GET /{+pki}/ca': download('ca', 'der', 'application/pkix-cert'),
  'GET /{+pki}/ca/pem': download('ca', 'pem', 'application/pem-certificate-chain'),
  'GET /{+pki}/ca_chain': download('ca_chain', 'pem', 'application/pkix-cert'),
  'GET /{+pki}/crl': download('crl', 'der', 'application/pkix-crl'),
  'GET /{+pki}/crl/pem': download('crl', 'pem', 'application/x-pem-file'),
  'GET /{+pki}/crl/rotate': {
    fields: {},
    run({ storage, core }) {
      rebuildCrls(storage, core.now());
      return { data: { success: true }, warnings: crlWarnings(storage) };
    },
  },
  'GET /{+pki}/cert/{serial}': {
    fields: {},
    unauthenticated: true,
    run(call) {
      const { serial } = call.params;
      if (serial === 'ca' || serial === 'ca_chain' || serial === 'crl') return readPublished(call, serial);
      if (serial.endsWith('-crl')) return unsupportedRoute(call);
      const certificate = call.storage.get<string>(`certs/${storedSerial(serial)}`);
      if (certificate === undefined) return undefined;
      const revocation = call.storage.get<Revocation>(`revoked/${storedSerial(serial)}`);
      return {
        data: {
          certificate,
          ...authorityOf(certificate, call.core.facts),
          ...revocationTimes(revocation),
          ...(revocation?.issuerId && { issuer_id: revocation.issuerId }),
        },
      };
    },
  },
  'LIST /{+pki}/certs': { fields: pageFields, run: call => listSerials(call, 'certs/') },
  'LIST /{+pki}/certs/revoked': {
    fields: pageFields,
    run: call => listSerials(call, 'revoked/'),
  },
  'POST /{+pki}/revoke': { fields: { serial_number: 'string', certificate: 'string' }, run: revoke },
});

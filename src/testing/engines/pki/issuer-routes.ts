import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import { checkName } from '../../wire/check-name.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { fromPem } from '../../x509/pem.ts';
import { listPageWithInfo, pageFields } from '../list-page.ts';
import { serialOf } from './certificate-response.ts';
import { crlWarnings, findCrl, rebuildCrls, rejectMissingCrl } from './crl.ts';
import { keylessDefault } from './import-issuers.ts';
import {
  allIssuers,
  chainOf,
  configureIssuers,
  findIssuer,
  type Issuer,
  issuersConfig,
  noSuchIssuer,
  ownUrls,
  removeIssuer,
  saveIssuer,
  usagesOf,
} from './issuers.ts';
import { deleteKeys, listKeys } from './keys.ts';
import type { Role } from './pki-role.ts';
import { issuerFields, patchedIssuer, writtenIssuer } from './update-issuer.ts';

type IssuerCall = Call<unknown, { readonly issuer_ref: string }>;
type PublicEndpoint = EndpointSpec<'{issuer_ref}', Record<never, never>>;

/** Servers wrap the error only on paths that need a token. */
function issuerAt(
  { storage, params }: IssuerCall,
  reject: typeof errorResponse = multiErrorResponse,
): Issuer {
  const issuer = findIssuer(storage, checkName(params.issuer_ref));
  if (issuer === undefined) throw reject(noSuchIssuer(params.issuer_ref), 500);
  return issuer;
}

/** Unlike the other routes, those of an issuer end PEM text with a line break. */
function publicData(storage: Storage, issuer: Issuer): JsonObject {
  return {
    certificate: `${issuer.pem}\n`,
    ca_chain: chainOf(storage, issuer).map(pem => `${pem}\n`),
    issuer_id: issuer.id,
    issuer_name: issuer.name,
  };
}

function issuerData(storage: Storage, issuer: Issuer, { openbao }: Facts): JsonObject {
  const urls = ownUrls(issuer);
  const unset = urls ? null : [];
  return {
    ...publicData(storage, issuer),
    key_id: issuer.keyId,
    leaf_not_after_behavior: issuer.leafNotAfter ?? 'err',
    manual_chain: null,
    revocation_signature_algorithm: issuer.revocationAlgorithm ?? '',
    revoked: false,
    usage: usagesOf(issuer).join(),
    issuing_certificates: urls?.issuing_certificates ?? unset,
    crl_distribution_points: urls?.crl_distribution_points ?? unset,
    delta_crl_distribution_points: unset,
    ocsp_servers: urls?.ocsp_servers ?? unset,
    ...((urls || !openbao) && { enable_aia_url_templating: false }),
  };
}

/** A warning if roles refer to an issuer in a way that no longer resolves. */
function rolesThatUse(storage: Storage, reference: string): string[] {
  const roles = storage.list('role/').map(name => storage.get(`role/${name}`) as Role);
  const count = roles.filter(({ issuer_ref }) => issuer_ref === reference).length;
  return count === 0 ? [] : [`${count} roles reference ${reference}`];
}

function update(call: IssuerCall, change: (issuer: Issuer) => Issuer): LogicalResponse {
  const { storage, core } = call;
  const before = issuerAt(call);
  const issuer = change(before);
  saveIssuer(storage, issuer);
  return {
    data: issuerData(storage, issuer, core.facts),
    warnings: issuer.name === before.name ? [] : rolesThatUse(storage, before.name),
  };
}

function remove({ storage, params, core }: IssuerCall): LogicalResponse {
  const issuer = findIssuer(storage, checkName(params.issuer_ref));
  if (issuer === undefined) return { data: null };
  const warnings = [...rolesThatUse(storage, issuer.name), ...rolesThatUse(storage, issuer.id)];
  if (issuer.id === issuersConfig(storage).default) {
    warnings.push(
      `Deleted issuer ${issuer.id} (via issuer_ref ${params.issuer_ref}); this was configured as the default issuer. Operations without an explicit issuer will not work until a new default is configured.`,
      ...rolesThatUse(storage, 'default'),
    );
  }
  removeIssuer(storage, issuer);
  rebuildCrls(storage, core.now());
  return { data: null, warnings: [...warnings, ...crlWarnings(storage)] };
}

function removeAll({ storage }: Call<unknown>): LogicalResponse {
  for (const issuer of allIssuers(storage)) removeIssuer(storage, issuer);
  deleteKeys(storage);
  return {
    data: null,
    warnings: [
      'DELETE /root deletes all keys and issuers; prefer the new DELETE /key/:key_ref and DELETE /issuer/:issuer_ref for finer granularity, unless removal of all keys and issuers is desired.',
    ],
  };
}

function certificateAt(call: IssuerCall): string {
  return `${issuerAt(call, errorResponse).pem}\n`;
}

function crlAt(call: IssuerCall): string {
  const issuer = issuerAt(call, errorResponse);
  return `${findCrl(call.storage, issuer, call.core.now()) ?? rejectMissingCrl(issuer, call.params.issuer_ref)}\n`;
}

function download(
  read: (call: IssuerCall) => string,
  format: 'pem' | 'der',
  contentType: string,
): PublicEndpoint {
  return {
    fields: {},
    unauthenticated: true,
    run: call => ({
      status: 200,
      raw: { contentType, body: format === 'pem' ? Buffer.from(read(call)) : fromPem(read(call)) },
    }),
  };
}

function listIssuers(call: Call<{ readonly after?: string; readonly limit?: number }>): LogicalResponse {
  const { storage } = call;
  const ids = allIssuers(storage)
    .map(({ id }) => id)
    .sort();
  return listPageWithInfo(call, ids, id => {
    const { name, keyId, pem } = findIssuer(storage, id) as Issuer;
    return {
      is_default: id === issuersConfig(storage).default,
      issuer_name: name,
      key_id: keyId,
      serial_number: serialOf(pem),
    };
  });
}

export const issuerRoutes: RouteTable = endpoints({
  'LIST /{+pki}/issuers': { fields: pageFields, unauthenticated: true, run: listIssuers },
  'LIST /{+pki}/keys': { fields: pageFields, run: listKeys },
  'DELETE /{+pki}/root': { fields: {}, sudo: true, run: removeAll },
  'GET /{+pki}/issuer/{issuer_ref}': {
    fields: {},
    run: call => ({ data: issuerData(call.storage, issuerAt(call), call.core.facts) }),
  },
  'POST /{+pki}/issuer/{issuer_ref}': {
    fields: issuerFields,
    run: call => update(call, issuer => writtenIssuer(call, issuer)),
  },
  'PATCH /{+pki}/issuer/{issuer_ref}': {
    fields: issuerFields,
    run: call => update(call, issuer => patchedIssuer(call, issuer)),
  },
  'DELETE /{+pki}/issuer/{issuer_ref}': { fields: {}, run: remove },
  'GET /{+pki}/issuer/{issuer_ref}/json': {
    fields: {},
    unauthenticated: true,
    run: call => ({ data: publicData(call.storage, issuerAt(call, errorResponse)) }),
  },
  'GET /{+pki}/issuer/{issuer_ref}/pem': download(certificateAt, 'pem', 'application/pem-certificate-chain'),
  'GET /{+pki}/issuer/{issuer_ref}/der': download(certificateAt, 'der', 'application/pkix-cert'),
  'GET /{+pki}/issuer/{issuer_ref}/crl': {
    fields: {},
    unauthenticated: true,
    run: call => ({ data: { crl: crlAt(call) } }),
  },
  'GET /{+pki}/issuer/{issuer_ref}/crl/pem': download(crlAt, 'pem', 'application/x-pem-file'),
  'GET /{+pki}/issuer/{issuer_ref}/crl/der': download(crlAt, 'der', 'application/pkix-crl'),
  'GET /{+pki}/config/issuers': { fields: {}, run: ({ storage }) => ({ data: issuersConfig(storage) }) },
  'POST /{+pki}/config/issuers': {
    fields: { default: 'string', default_follows_latest_issuer: 'bool' },
    run({ storage, input }) {
      if (!input.default || input.default === 'default')
        throw errorResponse("Invalid issuer specification; must be non-empty and can't be 'default'.");
      const issuer = findIssuer(storage, input.default);
      if (issuer === undefined)
        throw errorResponse(`Error resolving issuer reference: ${noSuchIssuer(input.default)}`);
      configureIssuers(storage, { ...input, default: issuer.id });
      return {
        data: issuersConfig(storage),
        warnings: issuer.keyId === '' ? [`This selected ${keylessDefault}`] : [],
      };
    },
  },
});

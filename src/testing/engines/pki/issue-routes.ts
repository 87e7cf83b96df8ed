import { createPublicKey } from 'node:crypto';
import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { newPrivateKey } from '../../engine-parts/private-key.ts';
import { openbao } from '../../engine-parts/settings.ts';
import { checkName } from '../../wire/check-name.ts';
import { goTime } from '../../wire/go-time.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { writeCertificate } from '../../x509/documents.ts';
import { alternativeNames, basicConstraints, extendedKeyUsage, keyUsage } from '../../x509/extensions.ts';
import { distinguishedName } from '../../x509/names.ts';
import type { SigningRequest } from '../../x509/signing-request.ts';
import {
  checkKeyType,
  checkRequest,
  endOf,
  namesOf,
  type RequestInput,
  requestFields,
} from './certificate-request.ts';
import { authorityOf, certificateData, expiryMsOf, serialOf } from './certificate-response.ts';
import { checkNotBefore } from './check-authority.ts';
import { checkCsrNames, checkKey, checkSignature, readCsr } from './check-csr.ts';
import { checkNames, checkUserIds, type RequestedNames } from './check-names.ts';
import { chainOf, type Issuer, signingIssuer, urlExtensions } from './issuers.ts';
import { type Role, usableRole } from './pki-role.ts';

const leafFields = { ...requestFields, issuer_ref: 'string', user_ids: 'comma-strings' } as const;
const issueFields = { ...leafFields, key_type: 'string', key_bits: 'int' } as const;
const signFields = { ...leafFields, csr: 'string' } as const;

const ignoredConstraints =
  'specified CSR contained a Basic Constraints extension that was ignored during issuance';

/** An issuer in the path replaces that of the role. Servers ignore an `issuer_ref` in the body. */
function roleAt(call: Call<unknown, { readonly role: string; readonly issuer_ref?: string }>): Role {
  const { role: name, issuer_ref } = call.params;
  const role = usableRole(call, name);
  return issuer_ref === undefined ? role : { ...role, issuer_ref: checkName(issuer_ref) };
}

/** Applies the issuer's `leaf_not_after_behavior`. */
function expiryWithin({ pem, leafNotAfter }: Issuer, notAfterMs: number): number {
  const issuerMs = expiryMsOf(pem);
  if (notAfterMs <= issuerMs || leafNotAfter === 'permit') return notAfterMs;
  if (leafNotAfter === 'truncate') return issuerMs;
  throw errorResponse(
    `cannot satisfy request, as TTL would result in notAfter of ${goTime(notAfterMs)} that is beyond the expiration of the CA certificate at ${goTime(issuerMs)}`,
  );
}

/** Issues a certificate for the key of a CSR, or else for a new key. */
function issue(call: Call<InputOf<typeof leafFields>>, role: Role, csr?: SigningRequest): LogicalResponse {
  const { input, storage, core } = call;
  const { openbao } = core.facts;
  checkRequest(call);
  checkKeyType(role.key_type, core.facts);
  const issuer = signingIssuer(storage, role.issuer_ref);
  const requested = requestedNames(call, role, csr);
  checkNames(role, requested, core.facts);
  if (csr) checkCsrNames(csr, role);
  const userIds = input.user_ids?.length ? input.user_ids : (csr?.userIds ?? []);
  checkUserIds(role, userIds);
  const { notAfterMs: requestedMs, warnings: aboutTtl } = endOf(call, role);
  const warnings = csr?.hasBasicConstraints ? [...aboutTtl, ignoredConstraints] : aboutTtl;
  const notAfterMs = expiryWithin(issuer, requestedMs);
  const ttl = Math.max(1, Math.round((notAfterMs - core.now()) / 1000));
  const notBeforeMs = core.now() - (role.not_before_duration || 30) * 1000;
  if (openbao && notBeforeMs > notAfterMs) {
    throw errorResponse(
      `The certificate's Not Before (${goTime(notBeforeMs)}) is later than the certificate's Not After (${goTime(notAfterMs)})`,
    );
  }
  if (notBeforeMs > notAfterMs) throw errorResponse('notAfter before notBefore');
  checkNotBefore(issuer, notBeforeMs, core.facts);
  if (!openbao && call.request.data['cert_metadata'] !== undefined)
    throw multiErrorResponse('certificate metadata is only supported on Vault Enterprise');
  if (csr) checkSignature(csr);
  const key = csr ? undefined : newPrivateKey(role, core.random);
  const subject = distinguishedName(requested.commonName, role, userIds);
  const pem = writeCertificate(issuer.signer, {
    serial: core.random.bytes(20),
    subject,
    publicKey: csr?.publicKey ?? createPublicKey(key as string),
    notBeforeMs,
    notAfterMs,
    extensions: [
      ...usageOf(role),
      ...urlExtensions(storage, issuer),
      ...alternativeNames(requested, subject.equals(distinguishedName(''))),
    ],
  });
  const serial = serialOf(pem);
  if (!role.no_store) storage.put(`certs/${serial}`, pem);
  return {
    data: {
      ...certificateData(input, { pem, key, chain: chainOf(storage, issuer) }),
      ...authorityOf(pem, core.facts),
      ...(openbao && { not_before: Math.floor(notBeforeMs / 1000) }),
    },
    // Vault returns these warnings twice.
    warnings: [...(csr ? overruled(input, role) : []), ...warnings, ...(openbao ? [] : warnings)],
    ...(role.generate_lease && { lease: { ttl, renewable: false, internal: { serial } } }),
  };
}

function requestedNames(
  call: Call<RequestInput>,
  role: Role,
  csr: SigningRequest | undefined,
): RequestedNames {
  const commonName = (role.use_csr_common_name && csr?.commonName) || call.input.common_name || '';
  const source = role.use_csr_sans ? csr : undefined;
  return { ...namesOf(call, commonName, source), commonName, via: source ? 'CSR' : 'the API' };
}

function overruled(input: RequestInput, role: Role): string[] {
  return (
    [
      ['common_name', 'use_csr_common_name'],
      ['alt_names', 'use_csr_sans'],
    ] as const
  )
    .filter(([field, setting]) => input[field] && role[setting])
    .map(
      ([field, setting]) =>
        `the ${field} field was provided but the role is set with "${setting}" set to true`,
    );
}

function usageOf(role: Role): Buffer[] {
  const flags = {
    ServerAuth: role.server_flag,
    ClientAuth: role.client_flag,
    CodeSigning: role.code_signing_flag,
    EmailProtection: role.email_protection_flag,
  };
  const flagged = Object.entries(flags).flatMap(([name, isSet]) => (isSet ? [name] : []));
  return [
    ...keyUsage(role.key_usage),
    ...extendedKeyUsage([...flagged, ...role.ext_key_usage]),
    ...(role.basic_constraints_valid_for_non_ca ? basicConstraints(false) : []),
  ];
}

const issueEndpoint: EndpointSpec<'{role}', typeof issueFields> = {
  fields: issueFields,
  fieldsOnly: { key_type: openbao, key_bits: openbao },
  run(call) {
    const role = roleAt(call);
    const { key_type, key_bits = 0 } = call.input;
    if (role.key_type !== 'any') {
      const response = issue(call, role);
      const ignored =
        key_type || key_bits ? ['parameters key_type and key_bits ignored as role had specific values'] : [];
      return { ...response, warnings: [...(response.warnings ?? []), ...ignored] };
    }
    if (key_type) return issue(call, { ...role, key_type, key_bits });
    const unless = call.core.facts.openbao
      ? ' without providing key_type and/or key_bits request parameters'
      : ', only signing';
    throw errorResponse(`role key type "any" not allowed for issuing certificates${unless}`);
  },
};

const signEndpoint: EndpointSpec<'{role}', typeof signFields> = {
  fields: signFields,
  run(call) {
    const role = roleAt(call);
    const csr = readCsr(call.input.csr);
    checkKey(csr, role);
    return issue(call, role, csr);
  },
};

export const issueRoutes: RouteTable = endpoints({
  'POST /{+pki}/issue/{role}': issueEndpoint,
  'POST /{+pki}/issuer/{issuer_ref}/issue/{role}': issueEndpoint,
  'POST /{+pki}/sign/{role}': signEndpoint,
  'POST /{+pki}/issuer/{issuer_ref}/sign/{role}': signEndpoint,
});

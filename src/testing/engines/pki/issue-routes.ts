import { createPublicKey } from 'node:crypto';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { Answer } from '../../endpoint/logical-response.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { newPrivateKey } from '../../engine-parts/private-key.ts';
import { openbao } from '../../engine-parts/settings.ts';
import { goTime } from '../../wire/go-time.ts';
import { refuse, refuseMulti } from '../../wire/server-error.ts';
import { type SigningRequest, writeCertificate } from '../../x509/documents.ts';
import { alternativeNames, basicConstraints, extendedKeyUsage, keyUsage } from '../../x509/extensions.ts';
import { distinguishedName } from '../../x509/names.ts';
import {
  checkKeyType,
  checkRequest,
  endOf,
  namesOf,
  type RequestInput,
  readCsr,
  requestFields,
} from './certificate-request.ts';
import { authorityOf, certificateData, expiryMsOf, serialOf } from './certificate-response.ts';
import { type AskedNames, checkNames } from './check-names.ts';
import { chainOf, signingIssuer, urlExtensions } from './issuers.ts';
import { type Role, usableRole } from './pki-role.ts';

/** Makes a certificate for the key of a CSR, or else for a new key. */
function issue(call: Call<RequestInput>, role: Role, csr?: SigningRequest): Answer {
  const { input, storage, core } = call;
  const { openbao } = core.facts;
  checkRequest(call);
  unusedInput(call, { issuer_ref: 'string' });
  checkKeyType(role.key_type, core.facts);
  const issuer = signingIssuer(storage, role.issuer_ref);
  const asked = askedNames(call, role, csr);
  checkNames(role, asked, core.facts);
  const { notAfterMs, warnings } = endOf(call, role);
  if (notAfterMs > expiryMsOf(issuer.pem)) {
    throw refuse(
      `cannot satisfy request, as TTL would result in notAfter of ${goTime(notAfterMs)} that is beyond the expiration of the CA certificate at ${goTime(expiryMsOf(issuer.pem))}`,
    );
  }
  const ttl = Math.max(1, Math.round((notAfterMs - core.now()) / 1000));
  const notBeforeMs = core.now() - (role.not_before_duration || 30) * 1000;
  if (openbao && notBeforeMs > notAfterMs) {
    throw refuse(
      `The certificate's Not Before (${goTime(notBeforeMs)}) is later than the certificate's Not After (${goTime(notAfterMs)})`,
    );
  }
  if (notBeforeMs > notAfterMs) throw refuse('notAfter before notBefore');
  if (!openbao && call.request.data['cert_metadata'] !== undefined)
    throw refuseMulti('certificate metadata is only supported on Vault Enterprise');
  const key = csr ? undefined : newPrivateKey(role, core.random);
  const subject = distinguishedName(asked.commonName, role);
  const pem = writeCertificate(issuer.signer, {
    serial: core.random.bytes(20),
    subject,
    publicKey: csr?.publicKey ?? createPublicKey(key as string),
    notBeforeMs,
    notAfterMs,
    extensions: [
      ...usageOf(role),
      ...urlExtensions(storage),
      ...alternativeNames(asked, subject.equals(distinguishedName(''))),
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
    // Vault says it twice.
    warnings: [...(csr ? overruled(input, role) : []), ...warnings, ...(openbao ? [] : warnings)],
    ...(role.generate_lease && { lease: { ttl, renewable: false, internal: { serial } } }),
  };
}

function askedNames(call: Call<RequestInput>, role: Role, csr: SigningRequest | undefined): AskedNames {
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

function checkKey(role: Role, { publicKey }: SigningRequest): void {
  if (role.key_type === 'any') return;
  if (role.key_type !== publicKey.asymmetricKeyType)
    throw refuse(`role requires keys of type ${role.key_type}`);
  const { modulusLength, namedCurve = '' } = publicKey.asymmetricKeyDetails ?? {};
  const bits = modulusLength ?? Number(/\d{3}/.exec(namedCurve)?.[0] ?? role.key_bits);
  if (bits < role.key_bits)
    throw refuse(`role requires a minimum of a ${role.key_bits}-bit key, but CSR's key is ${bits} bits`);
}

export const issueRoutes: RouteTable = endpoints({
  'POST /{+pki}/issue/{role}': {
    fields: { ...requestFields, key_type: 'string', key_bits: 'int' },
    fieldsOnly: { key_type: openbao, key_bits: openbao },
    run(call) {
      const role = usableRole(call, call.params.role);
      const { key_type, key_bits = 0 } = call.input;
      if (role.key_type !== 'any') {
        const answer = issue(call, role);
        const ignored =
          key_type || key_bits
            ? ['parameters key_type and key_bits ignored as role had specific values']
            : [];
        return { ...answer, warnings: [...(answer.warnings ?? []), ...ignored] };
      }
      if (key_type) return issue(call, { ...role, key_type, key_bits });
      const unless = call.core.facts.openbao
        ? ' without providing key_type and/or key_bits request parameters'
        : ', only signing';
      throw refuse(`role key type "any" not allowed for issuing certificates${unless}`);
    },
  },
  'POST /{+pki}/sign/{role}': {
    fields: { ...requestFields, csr: 'string' },
    run(call) {
      const role = usableRole(call, call.params.role);
      const csr = readCsr(call.input.csr);
      checkKey(role, csr);
      return issue(call, role, csr);
    },
  },
});

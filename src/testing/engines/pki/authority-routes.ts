import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { newPrivateKey } from '../../engine-parts/private-key.ts';
import { requireDefaults } from '../../engine-parts/settings.ts';
import { checkName } from '../../wire/check-name.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { algorithmName, type Signer, writeCertificate, writeSigningRequest } from '../../x509/documents.ts';
import { alternativeNames, basicConstraints, keyUsage, maxPathLengthOf } from '../../x509/extensions.ts';
import { distinguishedName } from '../../x509/names.ts';
import {
  checkHashBits,
  checkKeyType,
  checkRequest,
  endOf,
  namesOf,
  requestFields,
} from './certificate-request.ts';
import { certificateData, encoded, expiryMsOf, keyData, serialOf } from './certificate-response.ts';
import { checkConstraints, checkIssuerName, checkNewName, checkNotBefore } from './check-authority.ts';
import { checkKey, checkSignature, readCsr } from './check-csr.ts';
import { crlProblems, crlWarnings, rebuildCrls } from './crl.ts';
import {
  chainOf,
  configureIssuers,
  type Issuer,
  issuersConfig,
  saveIssuer,
  signingIssuer,
  urlExtensions,
} from './issuers.ts';
import { saveKey } from './keys.ts';
import { subjectFields } from './pki-role.ts';
import { urlWarnings } from './url-routes.ts';

const authorityFields = {
  ...requestFields,
  ...subjectFields,
  max_path_length: 'int',
  not_before_duration: 'duration',
  signature_bits: 'int',
} as const;
const generateFields = {
  ...authorityFields,
  key_type: 'string',
  key_bits: 'int',
  key_name: 'string',
} as const;
const rootFields = { ...generateFields, issuer_name: 'string' } as const;
const intermediateFields = { ...generateFields, add_basic_constraints: 'bool' } as const;
// Servers accept `issuer_name` when they sign, and do not use it.
const signFields = {
  ...authorityFields,
  csr: 'string',
  issuer_ref: 'string',
  issuer_name: 'string',
} as const;

type AuthorityInput = InputOf<typeof authorityFields>;

const noSubject =
  'This issuer certificate was generated without a Subject; this makes it likely that issuing leaf certs with this certificate will cause TLS validation libraries to reject this certificate.';
const outlivesIssuer =
  "The expiration time for the signed certificate is after the CA's expiration time. If the new certificate is not treated as a root, validation paths with the certificate past the issuing CA's expiration time will fail.";
const truncated = "the signed intermediary CA certificate's notAfter was truncated to the issuer's notAfter";
const forIntermediates =
  'Since this certificate is an intermediate, it might be useful to regenerate this certificate after fixing this problem for the root mount.';

const noIntermediates = 'certificate cannot be used to issue intermediate CA certificates.';

function checkAuthorityRequest(call: Call<AuthorityInput>): void {
  checkRequest(call);
  requireDefaults(call, unusedInput(call, { user_ids: 'comma-strings' }), { user_ids: [] });
}

/** Generates and stores the key of a CA. `exported` is its PEM, if the caller requested it. */
function generateKey(call: Call<InputOf<typeof generateFields>, { readonly type: string }>): {
  keyId: string;
  signer: Signer;
  exported: string | undefined;
} {
  const { input, core, storage } = call;
  const { type } = call.params;
  if (type === 'existing' || type === 'kms') throw new UnsupportedByFake(`a PKI authority of type ${type}`);
  if (type !== 'internal' && type !== 'exported')
    throw errorResponse('the "exported" path parameter must be "internal", "existing", exported" or "kms"');
  checkAuthorityRequest(call);
  if (!core.facts.openbao) unusedInput(call, { managed_key_id: 'string', managed_key_name: 'string' });
  checkKeyType(input.key_type, core.facts);
  checkHashBits(input.key_type ?? 'rsa', input.signature_bits ?? 0, core.facts);
  if (core.facts.flavor === 'openbao-2.7' && call.request.data['external_key_ref'])
    throw errorResponse(`cannot specify "external_key_ref" on "${type}"-typed generation requests`);
  checkNewName('key', input.key_name, storage.list('key-name/'));
  const pem = newPrivateKey(input, core.random);
  const keyId = core.random.uuid();
  // A request that is rejected later must not use up the name of its key.
  namesOf(call, input.common_name ?? '');
  endOf(call);
  saveKey(storage, keyId, pem, input.key_name);
  const signer = { name: distinguishedName(input.common_name ?? '', input), key: createPrivateKey(pem) };
  return { keyId, signer, exported: type === 'exported' ? pem : undefined };
}

/** The path length of an intermediate is one less than its issuer's, unless the request sets it. */
function pathLength({ input, core }: Call<AuthorityInput>, issuer: Issuer | undefined): number {
  const above = issuer ? maxPathLengthOf(new X509Certificate(issuer.pem)) : -1;
  if (above === 0)
    throw errorResponse(
      'signing certificate has a max path length of zero, and cannot issue further CA certificates',
    );
  const length = input.max_path_length ?? Math.max(above - 1, -1);
  if (core.facts.vault2 && above > 0 && (length < 0 || length >= above)) {
    throw errorResponse(
      `requested max_path_length ${length} is not allowed: the signing CA has a pathLenConstraint of ${above}, so the intermediate's pathLenConstraint must be a non-negative value less than ${above}`,
    );
  }
  return length;
}

function zeroLengthWarnings({ core }: Call<unknown>, isRoot: boolean): string[] {
  if (isRoot) return [`Max path length of the generated certificate is zero. This ${noIntermediates}`];
  if (!core.facts.vault2)
    return [`Max path length of the signed certificate is zero. This ${noIntermediates}`];
  return [
    `Max path length of the signed certificate is zero. This CA ${noIntermediates}`,
    'Max path length of the generated certificate is zero. This CA certificate cannot be used to issue further intermediate CA certificates.',
  ];
}

/** Without an issuer, the certificate is a root. */
function certify(
  call: Call<AuthorityInput>,
  signer: Signer,
  commonName: string,
  publicKey: KeyObject,
  issuer?: Issuer,
  serialNumber = '',
): { pem: string; warnings: string[] } {
  const { input, core, storage } = call;
  const { notAfterMs, warnings } = endOf(call);
  const { openbao } = core.facts;
  const notBeforeMs = core.now() - (input.not_before_duration || 30) * 1000;
  if (issuer) checkNotBefore(issuer, notBeforeMs, core.facts);
  const maxPathLength = pathLength(call, issuer);
  const issuerEndsMs = issuer ? expiryMsOf(issuer.pem) : Number.POSITIVE_INFINITY;
  const outlives = Math.floor(notAfterMs / 1000) * 1000 > issuerEndsMs;
  const subject = distinguishedName(commonName, { ...input, serialNumber });
  const pem = writeCertificate(signer, {
    serial: core.random.bytes(20),
    subject,
    publicKey,
    notBeforeMs,
    notAfterMs: outlives && !openbao ? issuerEndsMs : notAfterMs,
    extensions: [
      ...keyUsage(['CertSign', 'CRLSign']),
      ...basicConstraints(true, maxPathLength),
      ...urlExtensions(storage, issuer),
      ...alternativeNames(namesOf(call, commonName)),
    ],
  });
  storage.put(`certs/${serialOf(pem)}`, pem);
  return {
    pem,
    warnings: [
      ...(outlives && openbao ? [outlivesIssuer] : []),
      ...(subject.equals(distinguishedName('')) ? [noSubject] : []),
      ...urlWarnings(storage, issuer),
      ...(maxPathLength === 0 ? zeroLengthWarnings(call, issuer === undefined) : []),
      ...(openbao ? warnings : []),
      ...(outlives && !openbao ? [truncated] : []),
    ],
  };
}

const generateRoot: EndpointSpec<'{type}', typeof rootFields> = {
  fields: rootFields,
  run(call) {
    const { input, storage, core } = call;
    checkIssuerName(storage, input.issuer_name);
    checkConstraints(call, true);
    const { keyId, signer, exported } = generateKey(call);
    const { pem, warnings } = certify(call, signer, input.common_name ?? '', createPublicKey(signer.key));
    const id = core.random.uuid();
    const name = input.issuer_name?.trim() ?? '';
    saveIssuer(storage, { id, name, pem, keyId, revocationAlgorithm: algorithmName(signer.key) });
    if (issuersConfig(storage).default_follows_latest_issuer) configureIssuers(storage, { default: id });
    rebuildCrls(storage, core.now());
    return {
      data: {
        ...certificateData(input, { pem, chain: [], key: exported }),
        issuer_id: id,
        issuer_name: name,
        key_id: keyId,
        key_name: input.key_name?.trim() ?? '',
      },
      // Vault reports each problem twice.
      warnings: [...warnings, ...crlWarnings(storage), ...(core.facts.openbao ? [] : crlProblems(storage))],
    };
  },
};

const generateIntermediate: EndpointSpec<'{type}', typeof intermediateFields> = {
  fields: intermediateFields,
  run(call) {
    const { input, storage } = call;
    const { keyId, signer, exported } = generateKey(call);
    const csr = writeSigningRequest(signer, alternativeNames(namesOf(call, input.common_name ?? '')));
    return {
      data: { csr: encoded(input, csr), key_id: keyId, ...(exported && keyData(input, exported)) },
      warnings: urlWarnings(storage).map(text => `${text} ${forIntermediates}`),
    };
  },
};

function signIntermediate(
  call: Call<InputOf<typeof signFields>>,
  reference: string | undefined,
): LogicalResponse {
  const { input, storage } = call;
  checkAuthorityRequest(call);
  checkConstraints(call, false);
  if (reference === '') throw errorResponse('missing issuer reference');
  const issuer = signingIssuer(storage, reference);
  const csr = readCsr(input.csr);
  checkKey(csr);
  checkSignature(csr);
  const { pem, warnings } = certify(
    call,
    issuer.signer,
    input.common_name || csr.commonName,
    csr.publicKey,
    issuer,
    csr.serialNumber,
  );
  const chain = chainOf(storage, issuer);
  const ca_chain = [pem, ...chain].map(each => encoded(input, each));
  return { data: { ...certificateData(input, { pem, chain }), ca_chain }, warnings };
}

export const authorityRoutes: RouteTable = endpoints({
  'POST /{+pki}/root/generate/{type}': generateRoot,
  'POST /{+pki}/issuers/generate/root/{type}': generateRoot,
  'POST /{+pki}/intermediate/generate/{type}': generateIntermediate,
  'POST /{+pki}/issuers/generate/intermediate/{type}': generateIntermediate,
  'POST /{+pki}/root/sign-intermediate': {
    fields: signFields,
    run: call => signIntermediate(call, call.input.issuer_ref),
  },
  'POST /{+pki}/issuer/{issuer_ref}/sign-intermediate': {
    fields: signFields,
    run: call => signIntermediate(call, checkName(call.params.issuer_ref)),
  },
});

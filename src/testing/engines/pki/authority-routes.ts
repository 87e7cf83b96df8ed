import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { newPrivateKey } from '../../engine-parts/private-key.ts';
import { refuse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { type Signer, writeCertificate, writeSigningRequest } from '../../x509/documents.ts';
import { alternativeNames, basicConstraints, keyUsage } from '../../x509/extensions.ts';
import { distinguishedName } from '../../x509/names.ts';
import {
  checkHashBits,
  checkKeyType,
  checkRequest,
  endOf,
  namesOf,
  readCsr,
  requestFields,
} from './certificate-request.ts';
import { certificateData, encoded, expiryMsOf, keyData, serialOf } from './certificate-response.ts';
import { checkConstraints, checkNewName } from './check-authority.ts';
import { rebuildCrl } from './crl.ts';
import { importIssuers } from './import-issuers.ts';
import { addIssuer, allIssuers, chainOf, signingIssuer, urlExtensions } from './issuers.ts';
import { subjectFields } from './pki-role.ts';
import { urlWarnings } from './url-routes.ts';

const authorityFields = {
  ...requestFields,
  ...subjectFields,
  max_path_length: 'int',
  not_before_duration: 'duration',
} as const;
const generateFields = {
  ...authorityFields,
  key_type: 'string',
  key_bits: 'int',
  key_name: 'string',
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

/** Makes and stores the key of an authority. `exported` is its PEM, if the caller asked for it. */
function generateKey(call: Call<InputOf<typeof generateFields>, { readonly type: string }>): {
  keyId: string;
  signer: Signer;
  exported: string | undefined;
} {
  const { input, core, storage } = call;
  const { type } = call.params;
  if (type === 'existing' || type === 'kms') throw new UnsupportedByFake(`a PKI authority of type ${type}`);
  if (type !== 'internal' && type !== 'exported')
    throw refuse('the "exported" path parameter must be "internal", "existing", exported" or "kms"');
  checkRequest(call);
  const { signature_bits = 0 } = unusedInput(call, { signature_bits: 'int' });
  if (!core.facts.openbao) unusedInput(call, { managed_key_id: 'string', managed_key_name: 'string' });
  checkKeyType(input.key_type, core.facts);
  checkHashBits(input.key_type ?? 'rsa', signature_bits, core.facts);
  if (core.facts.flavor === 'openbao-2.7' && call.request.data['external_key_ref'])
    throw refuse(`cannot specify "external_key_ref" on "${type}"-typed generation requests`);
  checkNewName('key', input.key_name, storage.list('key-name/'));
  const pem = newPrivateKey(input, core.random);
  const keyId = core.random.uuid();
  // A request that is rejected later must not use up the name of its key.
  namesOf(call, input.common_name ?? '');
  endOf(call);
  storage.put(`key/${keyId}`, pem);
  if (input.key_name) storage.put(`key-name/${input.key_name.trim()}`, keyId);
  const signer = { name: distinguishedName(input.common_name ?? '', input), key: createPrivateKey(pem) };
  return { keyId, signer, exported: type === 'exported' ? pem : undefined };
}

function certify(
  call: Call<AuthorityInput>,
  signer: Signer,
  commonName: string,
  publicKey: KeyObject,
  issuerEndsMs = Number.POSITIVE_INFINITY,
): { pem: string; warnings: string[] } {
  const { input, core, storage } = call;
  const { notAfterMs, warnings } = endOf(call);
  const { openbao } = core.facts;
  const outlives = Math.floor(notAfterMs / 1000) * 1000 > issuerEndsMs;
  const subject = distinguishedName(commonName, input);
  const pem = writeCertificate(signer, {
    serial: core.random.bytes(20),
    subject,
    publicKey,
    notBeforeMs: core.now() - (input.not_before_duration || 30) * 1000,
    notAfterMs: outlives && !openbao ? issuerEndsMs : notAfterMs,
    extensions: [
      ...keyUsage(['CertSign', 'CRLSign']),
      ...basicConstraints(true, input.max_path_length),
      ...urlExtensions(storage),
      ...alternativeNames(namesOf(call, commonName)),
    ],
  });
  storage.put(`certs/${serialOf(pem)}`, pem);
  return {
    pem,
    warnings: [
      ...(outlives && openbao ? [outlivesIssuer] : []),
      ...(subject.equals(distinguishedName('')) ? [noSubject] : []),
      ...urlWarnings(storage),
      ...(openbao ? warnings : []),
      ...(outlives && !openbao ? [truncated] : []),
    ],
  };
}

export const authorityRoutes: RouteTable = endpoints({
  'POST /{+pki}/root/generate/{type}': {
    fields: generateFields,
    run(call) {
      const { common_name = '', issuer_name = '', key_name = '' } = call.input;
      checkNewName(
        'issuer',
        call.input.issuer_name,
        allIssuers(call.storage).map(({ name }) => name),
      );
      checkConstraints(call, true);
      const { keyId, signer, exported } = generateKey(call);
      const { pem, warnings } = certify(call, signer, common_name, createPublicKey(signer.key));
      const id = call.core.random.uuid();
      addIssuer(call.storage, { id, name: issuer_name, pem, keyId });
      rebuildCrl(call.storage, call.core.now());
      const data = certificateData(call.input, { pem, chain: [], key: exported });
      return { data: { ...data, issuer_id: id, issuer_name, key_id: keyId, key_name }, warnings };
    },
  },
  'POST /{+pki}/intermediate/generate/{type}': {
    fields: generateFields,
    run(call) {
      const { input, storage } = call;
      unusedInput(call, { add_basic_constraints: 'bool' });
      const { keyId, signer, exported } = generateKey(call);
      const csr = writeSigningRequest(signer, alternativeNames(namesOf(call, input.common_name ?? '')));
      return {
        data: { csr: encoded(input, csr), key_id: keyId, ...(exported && keyData(input, exported)) },
        warnings: urlWarnings(storage).map(text => `${text} ${forIntermediates}`),
      };
    },
  },
  'POST /{+pki}/root/sign-intermediate': {
    fields: { ...authorityFields, csr: 'string', issuer_ref: 'string' },
    run(call) {
      const { input, storage } = call;
      checkRequest(call);
      checkConstraints(call, false);
      unusedInput(call, { signature_bits: 'int' });
      if (input.issuer_ref === '') throw refuse('missing issuer reference');
      const issuer = signingIssuer(storage, input.issuer_ref);
      const csr = readCsr(input.csr);
      const { pem, warnings } = certify(
        call,
        issuer.signer,
        input.common_name || csr.commonName,
        csr.publicKey,
        expiryMsOf(issuer.pem),
      );
      const chain = chainOf(storage, issuer);
      const ca_chain = [pem, ...chain].map(each => encoded(input, each));
      return { data: { ...certificateData(input, { pem, chain }), ca_chain }, warnings };
    },
  },
  'POST /{+pki}/intermediate/set-signed': {
    fields: { certificate: 'string' },
    run: call => importIssuers(call, call.input.certificate ?? ''),
  },
});

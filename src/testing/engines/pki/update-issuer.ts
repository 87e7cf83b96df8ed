import { X509Certificate } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { requireDefaults } from '../../engine-parts/settings.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { algorithmName } from '../../x509/documents.ts';
import { allowsCrlSigning } from '../../x509/extensions.ts';
import { checkIssuerName } from './check-authority.ts';
import { allUsages, type Issuer, ownUrls, usagesOf } from './issuers.ts';
import { checkUrls } from './url-routes.ts';

export const issuerFields = {
  issuer_name: 'string',
  leaf_not_after_behavior: 'string',
  revocation_signature_algorithm: 'string',
  usage: 'comma-strings',
  manual_chain: 'comma-strings',
  issuing_certificates: 'comma-strings',
  crl_distribution_points: 'comma-strings',
  delta_crl_distribution_points: 'comma-strings',
  ocsp_servers: 'comma-strings',
  enable_aia_url_templating: 'bool',
} as const;

type IssuerCall = Call<InputOf<typeof issuerFields>>;

/** A write resets the settings that it leaves out, also the name. */
export function writtenIssuer(call: IssuerCall, { id, pem, keyId }: Issuer): Issuer {
  if (call.input.issuer_name?.trim() === '') throw errorResponse('expected non-empty issuer name');
  return patchedIssuer(call, { id, name: '', pem, keyId }, call.input.usage ?? allUsages);
}

export function patchedIssuer(
  call: IssuerCall,
  issuer: Issuer,
  usage: readonly string[] | undefined = call.input.usage,
): Issuer {
  const { input, storage, core } = call;
  requireDefaults(call, input, {
    manual_chain: [],
    delta_crl_distribution_points: [],
    enable_aia_url_templating: false,
  });
  const name = input.issuer_name?.trim() ?? issuer.name;
  if (name !== '') checkIssuerName(storage, name, issuer);
  const { issuing_certificates, crl_distribution_points, ocsp_servers } = input;
  const urls = {
    ...(issuing_certificates && { issuing_certificates }),
    ...(crl_distribution_points && { crl_distribution_points }),
    ...(ocsp_servers && { ocsp_servers }),
  };
  const leafNotAfter = leafBehavior(call, issuer);
  const usages = usage ? checkedUsages(usage, issuer) : usagesOf(issuer);
  checkUrls(urls, core.facts);
  return {
    ...issuer,
    name,
    leafNotAfter,
    usage: usages,
    revocationAlgorithm: revocationAlgorithm(call, issuer),
    urls: { ...ownUrls(issuer), ...urls },
  };
}

function leafBehavior({ input, core }: IssuerCall, { leafNotAfter = 'err' }: Issuer): string {
  const behavior = input.leaf_not_after_behavior ?? leafNotAfter;
  if (['err', 'truncate', 'permit'].includes(behavior)) return behavior;
  if (behavior === 'always_enforce_err' && !core.facts.openbao)
    throw new UnsupportedByFake('"always_enforce_err" as the leaf_not_after_behavior of a PKI issuer');
  throw errorResponse(
    'Unknown value for field `leaf_not_after_behavior`. Possible values are `err`, `truncate`, and `permit`.',
  );
}

function checkedUsages(given: readonly string[], issuer: Issuer): readonly string[] {
  if (given.some(usage => !allUsages.includes(usage))) {
    throw errorResponse(
      `Unable to parse specified usages: [${given.join(' ')}] - valid values are ${allUsages.join()}`,
    );
  }
  if (given.includes('crl-signing') && !allowsCrlSigning(new X509Certificate(issuer.pem))) {
    throw errorResponse(
      "This issuer's underlying certificate lacks the CRLSign KeyUsage value; unable to set CRLSigningUsage on this issuer as a result.",
    );
  }
  return allUsages.filter(usage => usage === 'read-only' || given.includes(usage));
}

/** The fake signs with one algorithm for each key. A client that writes back what it has read names that one. */
function revocationAlgorithm({ input }: IssuerCall, issuer: Issuer): string {
  const wanted = input.revocation_signature_algorithm ?? issuer.revocationAlgorithm ?? '';
  if (wanted === '') return '';
  const used = algorithmName(new X509Certificate(issuer.pem).publicKey);
  if (wanted.toLowerCase() === used.toLowerCase()) return used;
  throw new UnsupportedByFake(`a revocation_signature_algorithm other than ${used} for this PKI issuer`);
}

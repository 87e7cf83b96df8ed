import { parseCertificate } from '../../engine-parts/certificates-in.ts';
import { keyPairProblem } from '../../engine-parts/key-pair.ts';
import type { JsonObject } from '../../wire/json.ts';
import { multiErrorResponse } from '../../wire/server-error.ts';
import { templateProblem } from '../../wire/template-problem.ts';
import { pemBlocks } from '../../x509/pem.ts';
import { enterpriseProblems, type Problem, scheduleProblem } from '../setting-rules.ts';

const tlsVersion = /^tls1[0-3]$/;

/** What a server checks in an LDAP configuration. It does not connect to the directory for that. */
export function configProblems(own: JsonObject): Problem[] {
  const text = (name: string, preset = ''): string => String(own[name] ?? preset);
  const [min, max] = [text('tls_min_version', 'tls12'), text('tls_max_version', 'tls12')];
  const schedule = scheduleProblem(own);
  return [
    ...['userfilter', 'groupfilter'].map(name => {
      const problem = templateProblem(text(name));
      return problem && `invalid ${name}: template: queryTemplate:1: ${problem}`;
    }),
    certificateProblem(text('certificate')),
    clientCertificateProblem(text('client_tls_cert'), text('client_tls_key')),
    !tlsVersion.test(min) && "invalid 'tls_min_version'",
    !tlsVersion.test(max) && "invalid 'tls_max_version'",
    max < min && "'tls_max_version' must be greater than or equal to 'tls_min_version'",
    schedule && multiErrorResponse(schedule),
    ...enterpriseProblems(own),
  ];
}

/** Only the first PEM block counts. */
function certificateProblem(pem: string): Problem {
  if (pem === '') return undefined;
  const [block] = pemBlocks(pem);
  const failed = 'failed to parse server tls cert: failed to';
  if (block?.type !== 'CERTIFICATE') return `${failed} decode PEM block in the certificate`;
  return !parseCertificate(block.bytes) && `${failed} parse certificate x509: malformed certificate`;
}

function clientCertificateProblem(certificatePem: string, keyPem: string): Problem {
  if (certificatePem === '' && keyPem === '') return undefined;
  if (certificatePem === '' || keyPem === '') return 'both client_tls_cert and client_tls_key must be set';
  const problem = keyPairProblem(certificatePem, keyPem);
  return problem && `failed to parse client X509 key pair: ${problem}`;
}

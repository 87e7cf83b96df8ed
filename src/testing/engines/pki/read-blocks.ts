import type { KeyObject, X509Certificate } from 'node:crypto';
import { parseCertificate } from '../../engine-parts/certificates-in.ts';
import { parsePrivateKey } from '../../engine-parts/key-pair.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { certificateProblem, structProblem } from '../../x509/parse-problems.ts';
import { curves } from '../../x509/signing-request.ts';

/** Returns the certificate in the bytes of a PEM block, or the reason that a server gives for rejecting them. */
export function readCertificate(bytes: Buffer): X509Certificate | string {
  return certificateProblem(bytes) ?? parseCertificate(bytes) ?? 'x509: malformed certificate';
}

/** The same for a private key. Servers try each encoding, whatever the label of the block says. */
export function readPrivateKey(bytes: Buffer): KeyObject | string {
  const problems = ['ecPrivateKey', 'pkcs1PrivateKey', 'pkcs8'].map(name => structProblem(bytes, [name]));
  const key = problems.includes(undefined) ? parsePrivateKey(bytes) : undefined;
  if (key === undefined) {
    const [sec1, pkcs1, pkcs8] = problems.map(problem => problem ?? 'asn1: syntax error');
    return `failed to parse PEM block: got errors attempting to parse DER private key:\n1. x509: failed to parse EC private key: ${sec1}\n2. ${pkcs1}\n3. ${pkcs8}`;
  }
  const { asymmetricKeyType: type, asymmetricKeyDetails: { namedCurve = '', modulusLength = 0 } = {} } = key;
  if (type === 'ed25519' || curves.includes(namedCurve) || (type === 'rsa' && modulusLength >= 2048))
    return key;
  throw new UnsupportedByFake(
    `an imported PKI key of type ${`${type} ${modulusLength || namedCurve}`.trim()}`,
  );
}

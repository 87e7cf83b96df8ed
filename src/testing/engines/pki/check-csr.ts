import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { structProblem } from '../../x509/parse-problems.ts';
import { pemBlocks } from '../../x509/pem.ts';
import { readSigningRequest, type SigningRequest } from '../../x509/signing-request.ts';
import type { Role } from './pki-role.ts';

export function readCsr(pem = ''): SigningRequest {
  if (pem === '') throw errorResponse('"csr" is empty');
  const [block] = pemBlocks(pem);
  if (block === undefined) throw errorResponse('csr contains no data');
  const problem = structProblem(block.bytes, ['certificateRequest', 'tbsCertificateRequest']);
  if (problem !== undefined) throw errorResponse(`certificate request could not be parsed: ${problem}`);
  try {
    return readSigningRequest(block.bytes);
  } catch (error) {
    const reason = error instanceof SyntaxError ? error.message : 'asn1: syntax error';
    throw errorResponse(`certificate request could not be parsed: ${reason}`);
  }
}

/** An intermediate CA has no role, and may have any type of key. */
export function checkKey({ publicKey }: SigningRequest, role?: Role): void {
  const {
    asymmetricKeyType: type = 'unknown',
    asymmetricKeyDetails: { modulusLength, namedCurve = '' } = {},
  } = publicKey;
  if (type === 'rsa-pss' || type === 'ed448') {
    throw errorResponse(
      'Refusing to sign CSR with empty PublicKey. This usually means the SubjectPublicKeyInfo field has an OID not recognized by Go, such as 1.2.840.113549.1.1.10 for rsaPSS.',
    );
  }
  if (role === undefined || role.key_type === 'any') {
    if (!['rsa', 'ec', 'ed25519'].includes(type))
      throw new UnsupportedByFake(`a CSR with a key of type ${type}`);
    if ((modulusLength ?? 2048) < 2048)
      throw errorResponse('RSA keys < 2048 bits are unsafe and not supported');
    return;
  }
  if (role.key_type !== type) throw errorResponse(`role requires keys of type ${role.key_type}`);
  const bits = modulusLength ?? Number(/\d{3}/.exec(namedCurve)?.[0] ?? role.key_bits);
  if (bits < role.key_bits)
    throw errorResponse(
      `role requires a minimum of a ${role.key_bits}-bit key, but CSR's key is ${bits} bits`,
    );
}

/** The fake cannot write a subject's serial number or other SANs, so they are unsupported if the role may allow them. */
export function checkCsrNames(
  { serialNumber, otherNames, hasAmbiguousName }: SigningRequest,
  role: Role,
): void {
  if (serialNumber !== '' && role.allowed_serial_numbers.length > 0)
    throw new UnsupportedByFake('a CSR with a serial number in its subject');
  if (serialNumber !== '') throw errorResponse(`serial_number ${serialNumber} not allowed by this role`);
  if (!role.use_csr_sans) return;
  if (otherNames.some(({ isUtf8 }) => !isUtf8))
    throw errorResponse('could not parse requested other SAN: no UTF-8 string found in OtherName');
  if (otherNames[0] && role.allowed_other_sans.length > 0)
    throw new UnsupportedByFake('a CSR with other SANs');
  if (otherNames[0]) throw errorResponse(`other SAN OID ${otherNames[0].oid} not allowed by this role`);
  if (hasAmbiguousName)
    throw new UnsupportedByFake('a CSR with an "@" in a DNS name, or without one in an email address');
}

export function checkSignature({ hasValidSignature }: SigningRequest): void {
  if (!hasValidSignature) throw errorResponse('request signature invalid');
}

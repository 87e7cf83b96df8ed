import { constants, createPublicKey, type KeyObject, verify } from 'node:crypto';
import { childAt, childrenOf, contentOf, objectId, sequence } from './der.ts';
import { alternativeNamesId, basicConstraintsId, extensionRequestId, findExtension } from './extensions.ts';
import { type RequestedSans, readSans, readSubject, type Subject } from './read-names.ts';

export interface SigningRequest extends Subject, RequestedSans {
  readonly publicKey: KeyObject;
  readonly hasBasicConstraints: boolean;
  readonly hasValidSignature: boolean;
}

/** The curves that servers support, as Node names them. */
export const curves: readonly string[] = ['secp224r1', 'prime256v1', 'secp384r1', 'secp521r1'];

/** The signature algorithms that servers accept in a CSR, besides RSA-PSS. */
const algorithms: Readonly<Record<string, readonly [keyType: string, hash: string | null]>> = {
  '2a864886f70d010105': ['rsa', 'sha1'],
  '2b0e03021d': ['rsa', 'sha1'],
  '2a864886f70d01010b': ['rsa', 'sha256'],
  '2a864886f70d01010c': ['rsa', 'sha384'],
  '2a864886f70d01010d': ['rsa', 'sha512'],
  '2a8648ce3d0401': ['ec', 'sha1'],
  '2a8648ce3d040302': ['ec', 'sha256'],
  '2a8648ce3d040303': ['ec', 'sha384'],
  '2a8648ce3d040304': ['ec', 'sha512'],
  '2b6570': ['ed25519', null],
};
const pssId = '2a864886f70d01010a';

/** Throws if Go cannot parse the bytes. A `SyntaxError` has Go's message. */
export function readSigningRequest(bytes: Buffer): SigningRequest {
  const publicKey = readKey(childAt(bytes, 0, 2));
  const extensions = childrenOf(childAt(bytes, 0, 3))
    .filter(attribute => childAt(attribute, 0).equals(objectId(extensionRequestId)))
    .flatMap(attribute => childrenOf(childAt(attribute, 1, 0)));
  if (new Set(extensions.map(each => childAt(each, 0).toString('hex'))).size < extensions.length)
    throw new SyntaxError('x509: certificate request contains duplicate requested extensions');
  const sans = findExtension(sequence(...extensions), alternativeNamesId);
  return {
    ...readSubject(childAt(bytes, 0, 1)),
    ...readSans(sans === undefined ? [] : childrenOf(sans)),
    publicKey,
    hasBasicConstraints: findExtension(sequence(...extensions), basicConstraintsId) !== undefined,
    hasValidSignature: isSignedWith(publicKey, bytes),
  };
}

/** OpenSSL reads more curves and encodings than Go. */
function readKey(info: Buffer): KeyObject {
  const key = createPublicKey({ key: info, type: 'spki', format: 'der' });
  if (key.asymmetricKeyType !== 'ec') return key;
  if (childAt(info, 0, 1)[0] !== 0x06) throw new SyntaxError('x509: invalid ECDSA parameters');
  if (contentOf(childAt(info, 1))[1] !== 0x04)
    throw new SyntaxError('ecdsa: invalid uncompressed public key');
  if (!curves.includes(key.asymmetricKeyDetails?.namedCurve ?? ''))
    throw new SyntaxError('x509: unsupported elliptic curve');
  return key;
}

function isSignedWith(key: KeyObject, request: Buffer): boolean {
  const content = childAt(request, 0);
  const id = contentOf(childAt(request, 1, 0)).toString('hex');
  const signature = contentOf(childAt(request, 2)).subarray(1);
  if (id === pssId && key.asymmetricKeyType === 'rsa') {
    // Go requires a salt that is as long as the hash.
    const pss = {
      key,
      padding: constants.RSA_PKCS1_PSS_PADDING,
      saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
    };
    return ['sha256', 'sha384', 'sha512'].some(hash => verify(hash, content, pss, signature));
  }
  const [keyType = '', hash] = algorithms[id] ?? [];
  return keyType === key.asymmetricKeyType && verify(hash, content, key, signature);
}

import { createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { UnsupportedByFake } from '../wire/unsupported.ts';
import { childrenOf, contentOf } from '../x509/der.ts';
import { pemBlocks } from '../x509/pem.ts';

/** Vault's Kubernetes method has a parser of its own, which ignores trailing data and accepts no Ed25519 key. */
export type KeyParser = 'usual' | 'vault-kubernetes';

/** The key of a PEM public key or certificate, or the server's error message. Servers ignore the type of the block. */
export function readPublicKey(pem: string, parser: KeyParser = 'usual'): KeyObject | string {
  const isUsual = parser === 'usual';
  const noValidKey = `data does not contain any valid ${isUsual ? '' : 'RSA or ECDSA '}public keys`;
  const [block] = pemBlocks(pem);
  if (block === undefined) return noValidKey;
  if (isUsual && block.rest.trim() !== '') return 'unexpected trailing data after parsed PEM block';
  const key = keyIn(block.bytes);
  if (typeof key === 'string') return key;
  const type = key.asymmetricKeyType;
  return type === 'rsa' || type === 'ec' || (isUsual && type === 'ed25519') ? key : noValidKey;
}

/** The keys of a stored configuration, which were checked when it was written. */
export function publicKeysOf(pems: readonly string[]): readonly KeyObject[] {
  return pems
    .flatMap(pem => pemBlocks(pem).slice(0, 1))
    .map(({ bytes }) => keyIn(bytes))
    .filter(key => typeof key !== 'string');
}

const sequence = 0x30;

/** Go tries a public key and then a certificate, and reports only the second error. */
function keyIn(bytes: Buffer): KeyObject | string {
  if (bytes[0] !== sequence || attempt(() => contentOf(bytes)) === undefined)
    return 'x509: malformed certificate';
  const first = attempt(() => childrenOf(bytes)[0]);
  if (first?.[0] !== sequence) return 'x509: malformed tbs certificate';
  const startsWithAlgorithm = contentOf(first)[0] === 0x06;
  const key = attempt(() =>
    startsWithAlgorithm
      ? createPublicKey({ key: bytes, format: 'der', type: 'spki' })
      : new X509Certificate(bytes).publicKey,
  );
  if (key !== undefined && isKnownToGo(key)) return key;
  if (startsWithAlgorithm) return 'x509: malformed serial number';
  throw new UnsupportedByFake('a PEM block that is neither a public key nor a usual certificate');
}

function isKnownToGo({ asymmetricKeyType: type, asymmetricKeyDetails: details }: KeyObject): boolean {
  return type === 'ec'
    ? /^(prime256v1|secp(224|384|521)r1)$/.test(details?.namedCurve ?? '')
    : /^(rsa|dsa|ed25519|x25519)$/.test(type ?? '');
}

/** `undefined` if the bytes are not what `parse` expects. */
function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

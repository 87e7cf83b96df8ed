import { createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';

const privateHead = Buffer.from('302e020100300506032b657004220420', 'hex');
const publicHead = Buffer.from('302a300506032b6570032100', 'hex');

/** Both halves of a key from its seed. As in Go, the private one is seed and public key. */
export function ed25519Key(seed: Uint8Array): {
  readonly privateKey: Uint8Array;
  readonly publicKey: Uint8Array;
} {
  const spki = createPublicKey(privateObject(seed)).export({ type: 'spki', format: 'der' });
  const publicKey = new Uint8Array(spki.subarray(publicHead.length));
  return { privateKey: Uint8Array.from([...seed.subarray(0, 32), ...publicKey]), publicKey };
}

/** The same as PKCS #8. */
export function ed25519Pkcs8(seed: Uint8Array): Uint8Array {
  return privateObject(seed).export({ type: 'pkcs8', format: 'der' });
}

export function ed25519Sign(privateKey: Uint8Array, message: Uint8Array): Uint8Array {
  return sign(null, message, privateObject(privateKey));
}

export function ed25519Verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const key = createPublicKey({
    key: Buffer.concat([publicHead, publicKey]),
    format: 'der',
    type: 'spki',
  });
  return signature.length === 64 && verify(null, message, key, signature);
}

function privateObject(seed: Uint8Array): KeyObject {
  return createPrivateKey({
    key: Buffer.concat([privateHead, seed.subarray(0, 32)]),
    format: 'der',
    type: 'pkcs8',
  });
}

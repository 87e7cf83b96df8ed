import { hkdfSync, randomBytes } from 'node:crypto';
import { encrypt } from './cipher.ts';

export const nonceBytes = 16;
export const chunkBytes: number = 1 << 16;

/** Encrypts the content of a file in chunks. The last chunk is flagged, so that truncation is detected. */
export async function sealPayload(content: Uint8Array, fileKey: Uint8Array): Promise<Buffer> {
  const salt = randomBytes(nonceBytes);
  const key = payloadKey(fileKey, salt);
  const chunks: Buffer[] = [salt];
  for (let at = 0; at === 0 || at < content.length; at += chunkBytes) {
    const isLast = at + chunkBytes >= content.length;
    chunks.push(
      await encrypt(key, chunkNonce(at / chunkBytes, isLast), content.subarray(at, at + chunkBytes)),
    );
  }
  key.fill(0);
  return Buffer.concat(chunks);
}

export function payloadKey(fileKey: Uint8Array, salt: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', fileKey, salt, 'payload', 32));
}

/** The nonce is an 11-byte chunk counter, followed by a byte that flags the last chunk. */
export function chunkNonce(chunk: number, isLast: boolean): Buffer {
  const nonce = Buffer.alloc(12);
  nonce.writeUIntBE(chunk, 5, 6);
  nonce[11] = isLast ? 1 : 0;
  return nonce;
}

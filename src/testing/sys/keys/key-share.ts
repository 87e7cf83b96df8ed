import { errorResponse } from '../../wire/server-error.ts';
import { decodeKeyPart } from './unseal.ts';

/** Decodes a share that was sent to a rekey or a root token generation. Throws an `ErrorResponse`. */
export function readKeyPart(text: string): Uint8Array {
  const part = decodeKeyPart(text);
  if (part === undefined) throw errorResponse("'key' must be a valid hex or base64 string");
  return part;
}

/** The server's error for a share that is too short or too long. */
export function keyLengthProblem(part: Uint8Array): string | undefined {
  if (part.length < 16) return 'key is shorter than minimum 16 bytes';
  if (part.length > 33) return 'key is longer than maximum 33 bytes';
  return undefined;
}

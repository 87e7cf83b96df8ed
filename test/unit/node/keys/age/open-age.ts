import { createDecipheriv, createPrivateKey, createPublicKey, timingSafeEqual } from 'node:crypto';
import { InvalidInputError } from '../../../../../src/core/errors.ts';
import { begin, end, writeArmor } from '../../../../../src/node/keys/age/armor.ts';
import { decodeBech32 } from '../../../../../src/node/keys/age/bech32.ts';
import { zeroNonce } from '../../../../../src/node/keys/age/cipher.ts';
import {
  base64Text,
  columns,
  headerMac,
  type Stanza,
  versionLine,
} from '../../../../../src/node/keys/age/header.ts';
import { chunkBytes, chunkNonce, nonceBytes, payloadKey } from '../../../../../src/node/keys/age/payload.ts';
import { deriveWrapKey, rawPublicKey, sharedSecret } from '../../../../../src/node/keys/age/x25519.ts';

const tagBytes = 16;

const secretHead = Buffer.from('302e020100300506032b656e04220420', 'hex');

/**
 * Opens a file in the age v1 format, armored or not. Nothing of it is returned before all of it was verified.
 *
 * @param identity - as `readIdentity` returns it.
 * @throws {@link InvalidInputError} when the file is for another key or was changed.
 */
export function openAge(file: Uint8Array, identity: Uint8Array): Buffer {
  const given = Buffer.from(file.buffer, file.byteOffset, file.length);
  const bytes = isArmored(given) ? readArmor(given.toString('latin1')) : given;
  const header = readHeader(bytes);
  const fileKey = findFileKey(header.stanzas, identity);
  try {
    if (!header.isGenuine(fileKey))
      throw new InvalidInputError('age', 'the header was changed: its MAC is wrong');
    return openPayload(bytes.subarray(header.length), fileKey);
  } finally {
    fileKey.fill(0);
  }
}

function findFileKey(stanzas: readonly Stanza[], identity: Uint8Array): Buffer {
  // The format requires a passphrase to be the only recipient of a file.
  if (stanzas.length > 1 && stanzas.some(({ args }) => args[0] === 'scrypt'))
    throw new InvalidInputError('age', 'the header is damaged: it has a passphrase beside other recipients');
  for (const stanza of stanzas.filter(({ args }) => args[0] === 'X25519')) {
    const fileKey = unwrapFileKey(stanza, identity);
    if (fileKey !== undefined) return fileKey;
  }
  throw new InvalidInputError('age', 'the file is for another key');
}

/** Reads a secret key (`AGE-SECRET-KEY-1…`). Overwrite it after use. */
export function readIdentity(text: string, where: string): Uint8Array {
  const key = decodeBech32(text.trim());
  if (key?.prefix === 'age-secret-key-' && key.bytes.length === 32) return key.bytes;
  throw new InvalidInputError(where, 'is not a secret key of age (AGE-SECRET-KEY-1...)');
}

/** The key of a file, when a stanza is for this identity. */
function unwrapFileKey({ args, body }: Stanza, identity: Uint8Array): Buffer | undefined {
  const share = args.length === 2 ? readBase64(args[1] as string) : undefined;
  if (share?.length !== 32 || body.length !== 32)
    throw new InvalidInputError('age', 'the header is damaged: a recipient is not well formed');
  const secretKey = Buffer.concat([secretHead, identity]);
  const privateKey = createPrivateKey({ key: secretKey, format: 'der', type: 'pkcs8' });
  secretKey.fill(0);
  const secret = sharedSecret(privateKey, share);
  if (secret === undefined)
    throw new InvalidInputError('age', 'the header is damaged: a recipient has a point of low order');
  const wrapKey = deriveWrapKey(secret, share, rawPublicKey(createPublicKey(privateKey)));
  const fileKey = decrypt(wrapKey, zeroNonce, body);
  wrapKey.fill(0);
  return fileKey;
}

/**
 * Decodes an armored file, ignoring surrounding white space.
 *
 * @throws {@link InvalidInputError} when it is not exactly as `writeArmor` writes it.
 */
function readArmor(text: string): Buffer {
  const lines = text.trim().replaceAll('\r\n', '\n');
  const file = Buffer.from(lines.slice(begin.length, -end.length), 'base64');
  if (writeArmor(file).trimEnd() === lines) return file;
  throw new InvalidInputError('age', 'the text is damaged: a line was changed, is missing or was added');
}

/** Returns whether an age file is armored rather than binary. */
function isArmored(file: Buffer): boolean {
  return file.toString('latin1', 0, 2048).trimStart().startsWith('-----BEGIN');
}

/** Returns the plaintext, or `undefined` if the key is wrong or a byte was changed. */
function decrypt(key: Uint8Array, nonce: Uint8Array, sealed: Uint8Array): Buffer | undefined {
  if (sealed.length < tagBytes) return undefined;
  const decipher = createDecipheriv('chacha20-poly1305', key, nonce, { authTagLength: tagBytes });
  decipher.setAuthTag(sealed.subarray(-tagBytes));
  const plaintext = decipher.update(sealed.subarray(0, -tagBytes));
  try {
    decipher.final();
    return plaintext;
  } catch {
    plaintext.fill(0);
    return undefined;
  }
}

interface Header {
  readonly stanzas: readonly Stanza[];
  /** How many bytes it has; the payload follows. */
  readonly length: number;
  /** Returns whether the header's MAC is valid for this file key. */
  isGenuine(fileKey: Uint8Array): boolean;
}

/** @throws {@link InvalidInputError} when a byte is not as the format has it. */
function readHeader(file: Buffer): Header {
  let length = 0;
  const nextLine = (): string => {
    const end = file.indexOf(10, length);
    const line = end < 0 ? undefined : file.toString('latin1', length, end);
    if (line === undefined || !/^[\x20-\x7e]*$/.test(line))
      throw damaged('a line is cut off or has odd characters');
    length = end + 1;
    return line;
  };
  if (nextLine() !== versionLine) throw damaged('it does not begin as files of age do');
  const stanzas: Stanza[] = [];
  let line = nextLine();
  while (line.startsWith('-> ')) {
    const args = line.slice(3).split(' ');
    if (args.includes('')) throw damaged('a recipient has an empty argument');
    let text = '';
    do {
      line = nextLine();
      text += line;
    } while (line.length === columns);
    const body = readBase64(text);
    if (line.length > columns || body === undefined) throw damaged('a recipient is not well formed');
    stanzas.push({ args, body });
    line = nextLine();
  }
  const mac = line.startsWith('--- ') ? readBase64(line.slice(4)) : undefined;
  if (mac?.length !== 32 || stanzas.length === 0) throw damaged('its last line is not well formed');
  const signed = file.subarray(0, length - line.length - 1 + 3);
  return { stanzas, length, isGenuine: fileKey => timingSafeEqual(headerMac(signed, fileKey), mac) };
}

/** The bytes; `undefined` for anything that `base64Text` would not write. */
function readBase64(text: string): Buffer | undefined {
  const bytes = Buffer.from(text, 'base64');
  return base64Text(bytes) === text ? bytes : undefined;
}

function damaged(problem: string): InvalidInputError {
  return new InvalidInputError('age', `the header is damaged: ${problem}`);
}

/** @throws {@link InvalidInputError} when a byte was changed, cut off or added. */
function openPayload(payload: Buffer, fileKey: Uint8Array): Buffer {
  if (payload.length < nonceBytes)
    throw new InvalidInputError('age', 'the header is damaged: the file ends right after it');
  const key = payloadKey(fileKey, payload.subarray(0, nonceBytes));
  const sealed = payload.subarray(nonceBytes);
  const pieces: Buffer[] = [];
  try {
    for (let at = 0; at === 0 || at < sealed.length; at += chunkBytes + tagBytes) {
      const isLast = at + chunkBytes + tagBytes >= sealed.length;
      const nonce = chunkNonce(pieces.length, isLast);
      const piece = decrypt(key, nonce, sealed.subarray(at, at + chunkBytes + tagBytes));
      // Only a file without content has an empty chunk.
      if (piece === undefined || (piece.length === 0 && at > 0)) throw damagedContent();
      pieces.push(piece);
    }
    return Buffer.concat(pieces);
  } finally {
    key.fill(0);
    for (const piece of pieces) piece.fill(0);
  }
}

function damagedContent(): InvalidInputError {
  return new InvalidInputError('age', 'the content is damaged or cut off; look for another copy');
}

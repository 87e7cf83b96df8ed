/**
 * An upper bound on the length of a key. It exceeds a hex share that is encrypted for a 16,384-bit RSA key.
 */
const longestKey = 8192;
const hexShareLength = 66;

/** Only tokens and PGP messages, in base64 or hex, are longer than a share in hex. */
const longKeyStart = /^(?:(?:hv)?s\.|w[Q-Za-f]|[cC]1)/;

/** Splits a line at everything that cannot be part of a share or a token, such as quotes and a final full stop. */
export function wordsOf(line: string): string[] {
  return line.match(/(?:hv)?s(?:\.[\w-]+)+|[\w+/]+(?:[.-][\w+/]+)*={0,2}/g) ?? [];
}

/**
 * Returns whether a word is too long and too random to be part of a note. Hex does not count, because notes
 * contain fingerprints and commit hashes.
 */
export function looksRandom(word: string): boolean {
  return !/^[0-9a-f]+$/i.test(word) && /^(?=.{16})(?:[a-z\d+/_-]*[A-Z]){5}[\w+/=-]*$/.test(word);
}

/**
 * Returns whether this is a placeholder that a person wrote, rather than the beginning of a real, random
 * share.
 */
export function isPlaceholderShare(text: string): boolean {
  return /^(.)\1{3,}$/.test(text) || /^[\w .:-]{6,}$/.test(new TextDecoder().decode(bytesOf(text)));
}

/** Returns whether this is a placeholder, although it has the prefix of a real token. */
export function isPlaceholderToken(text: string): boolean {
  return /^(?:hv)?s\.(?!CAES)\S*?(?:test|root|example|dummy|fake|mock|token|abc|123|[_-]|(.)\1{3})/i.test(
    text,
  );
}

/** Returns whether this is a complete share in hex or base64, either in plaintext or as a PGP message. */
export function isShare(text: string): boolean {
  const bytes = bytesOf(text);
  if (bytes === undefined) return false;
  // A cluster with one share prints its key of 32 bytes. Shamir's scheme adds a byte.
  return startsAsPgp(bytes) ? isCompletePgp(bytes) : bytes.length === 32 || bytes.length === 33;
}

/** Returns whether this may be a complete share of another kind, such as one that its owner has encrypted. */
export function isOtherShare(text: string): boolean {
  const bytes = bytesOf(text);
  return (
    bytes !== undefined && !isHex(text) && !startsAsPgp(bytes) && (bytes.length > 33 || text.endsWith('='))
  );
}

export function isUuid(text: string): boolean {
  return /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(text);
}

/**
 * Returns the length that a long Vault token declares. Such a token is a protocol buffer, whose last field
 * follows a signature and encodes its own length.
 */
export function statedLength(token: string): number | undefined {
  const [, field] = /^hvs\.CAES[\w-]{44}(G[a-z][A-Za-z\d]K)/.exec(token) ?? [];
  return field === undefined
    ? undefined
    : 4 + Math.ceil(((38 + (Uint8Array.fromBase64(field)[1] as number)) * 4) / 3);
}

/** Returns whether this is a complete token as servers issue them, or one that is encrypted with PGP. */
export function isToken(text: string): boolean {
  if (/^(?:hv)?s\.[\w.-]{24,}$/.test(text)) return text.length >= (statedLength(text) ?? 0);
  if (isUuid(text)) return true;
  const bytes = bytesOf(text);
  return bytes !== undefined && startsAsPgp(bytes) && isCompletePgp(bytes);
}

/** Returns whether this begins as the tokens of {@link isToken} do. */
export function startsAsToken(text: string): boolean {
  const pgp = /^w(?:c?$|c?[A-Z])/;
  return /^(?:(?:hv|h)?s?$|(?:hv)?s\.|[0-9a-f]{8}-)/.test(text) || pgp.test(text);
}

/**
 * Joins the first words into one value, if they are the pieces of one: mail programs and terminals wrap long lines.
 */
export function joinPieces(
  words: Iterable<string>,
  isComplete: (text: string) => boolean,
): string | undefined {
  for (const text of candidatesOf(words)) if (isComplete(text)) return text;
  return undefined;
}

/**
 * Joins a wrapped token. The first piece of a long token looks like a complete token, so its declared length
 * is tried first.
 */
export function joinToken(words: Iterable<string>): string | undefined {
  const candidates = [...candidatesOf(words)];
  return candidates.find(text => text.length === statedLength(text)) ?? candidates.find(isToken);
}

/** Yields the first word, the first two joined, and so on, until the text is too long for a key. */
function* candidatesOf(words: Iterable<string>): Generator<string, void> {
  let joined = '';
  for (const word of words) {
    joined += word;
    if (joined.length > longestKey || (joined.length > hexShareLength && !longKeyStart.test(joined))) return;
    yield joined;
  }
}

export function asBase64(share: string): string {
  return isHex(share) ? Uint8Array.fromHex(share).toBase64() : share;
}

function isHex(text: string): boolean {
  return /^(?:[0-9a-f]{32,}|[0-9A-F]{64,})$/.test(text);
}

function bytesOf(text: string): Uint8Array | undefined {
  if (isHex(text)) return text.length % 2 === 0 ? Uint8Array.fromHex(text) : undefined;
  // Without its padding, the 32 bytes of a single share look like a longer share that lost its last character.
  return text.length % 4 === 0 && /^[A-Za-z\d+/]+={0,2}$/.test(text)
    ? Uint8Array.fromBase64(text)
    : undefined;
}

/** Servers begin a message with a session key packet of version 3, for RSA, Elgamal, ECDH or X25519 (RFC 9580, 5.1). */
function startsAsPgp(bytes: Uint8Array): boolean {
  const body = (bytes[1] ?? 0) < 192 ? 2 : 3;
  return bytes[0] === 0xc1 && bytes[body] === 3 && [1, 16, 18, 25].includes(bytes[body + 9] ?? 0);
}

/**
 * Returns whether a PGP message is complete, by following its packet lengths (RFC 9580, 4.2.1). The last
 * packet holds the encrypted data, and must end exactly where the input ends.
 */
function isCompletePgp(bytes: Uint8Array): boolean {
  let at = 0;
  const next = (): number => bytes[at++] ?? Number.NaN;
  while (at < bytes.length) {
    const tag = next();
    let first = next();
    for (; first >= 224 && first < 255; first = next()) at += 2 ** (first - 224);
    let length = first;
    if (first === 255) length = [next(), next(), next(), next()].reduce((sum, byte) => sum * 256 + byte);
    else if (first >= 192) length = (first - 192) * 256 + next() + 192;
    at += length;
    if (tag !== 0xc1) return at === bytes.length;
  }
  return false;
}

const alphabets = {
  standard: /^[A-Za-z0-9+/]$/,
  url: /^[A-Za-z0-9_-]$/,
} as const;

/**
 * Decodes padded base64 as strictly as Go does; newlines are ignored. If the string is not valid, returns the index
 * of the bad byte.
 */
export function decodeBase64(text: string): Uint8Array | { readonly badByte: number } {
  let quantum = 0;
  let start = 0;
  const { length } = text;
  for (let index = 0; index < length; index++) {
    const char = text[index] as string;
    if (char === '\n' || char === '\r') continue;
    if (char === '=') {
      if (quantum < 2) return { badByte: index };
      let next = skipNewlines(text, index + 1);
      if (quantum === 2) {
        if (next === length) return { badByte: length };
        // Go reports the byte before the one that should be padding.
        if (text[next] !== '=') return { badByte: next - 1 };
        next = skipNewlines(text, next + 1);
      }
      return next < length ? { badByte: next } : bytesOf(text);
    }
    if (!alphabets.standard.test(char)) return { badByte: index };
    if (quantum === 0) start = index;
    quantum = (quantum + 1) % 4;
  }
  return quantum === 0 ? bytesOf(text) : { badByte: start };
}

function skipNewlines(text: string, from: number): number {
  let at = from;
  while (text[at] === '\n' || text[at] === '\r') at++;
  return at;
}

function bytesOf(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text, 'base64'));
}

/** Decodes unpadded base64 with the URL alphabet. `undefined` for anything else. */
export function decodeBase64Url(text: string): Uint8Array | undefined {
  const plain = text.replace(/[\r\n]/g, '');
  if (plain.length % 4 === 1) return undefined;
  for (const char of plain) if (!alphabets.url.test(char)) return undefined;
  return new Uint8Array(Buffer.from(plain, 'base64url'));
}

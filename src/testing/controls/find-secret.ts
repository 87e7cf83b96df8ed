/** Bytes as a string with one character for each, so that regular expressions can search them. */
type Bytes = string;

/** How many nested encodings are decoded. */
const maxLayers = 8;

/** Returns a function that checks whether a text contains the secret, in plain or encoded form. */
export function secretFinder(secret: string): (text: string) => boolean {
  const spellings = spellingsOf(secret);
  const shortest = Math.min(...spellings.map(spelling => spelling.length));
  return text => {
    // Header values already have one character for each byte.
    const seen = new Set([text, utf8(text)]);
    let layer = [...seen];
    for (let depth = 0; depth <= maxLayers; depth++) {
      if (layer.some(bytes => spellings.some(spelling => bytes.includes(spelling)))) return true;
      layer = layer
        .flatMap(bytes => decodings(bytes, shortest))
        .filter(bytes => !seen.has(bytes) && seen.add(bytes));
    }
    return false;
  };
}

/** Servers take a key share in hex or in base64, so a secret that looks like a key is also searched for as bytes. */
function spellingsOf(secret: string): readonly Bytes[] {
  const keys = (['hex', 'base64'] as const).flatMap(encoding => {
    const key = Buffer.from(secret, encoding);
    const isKey = key.length >= 16 && key.toString(encoding) === secret;
    return isKey ? [key.toString('latin1')] : [];
  });
  // FormData sends every line break as CRLF.
  const texts = [secret, secret.replace(/\r\n?|\n/g, '\r\n')];
  return [...new Set([...texts, ...texts.map(utf8), ...keys])];
}

/**
 * Removes one layer of each encoding. Decoding finds every spelling that an encoding allows, which encoding the secret
 * would not. Base64 and hex are decoded from each offset, because the text before them may use the same alphabet.
 */
function decodings(bytes: Bytes, shortest: number): readonly Bytes[] {
  const unwrapped = bytes.replace(/[\r\n]/g, '');
  const decodeRuns = (encoding: 'base64' | 'hex', offsets: readonly number[]): Bytes[] =>
    runsOf(unwrapped, alphabets[encoding], shortest).flatMap(run =>
      offsets.map(at => Buffer.from(run.slice(at), encoding).toString('latin1')),
    );
  return [
    percentDecoded(bytes),
    percentDecoded(bytes.replaceAll('+', ' ')),
    bytes.replace(jsonEscape, escaped => utf8(JSON.parse(`"${escaped}"`) as string)),
    ...decodeRuns('base64', [0, 1, 2, 3]),
    ...decodeRuns('hex', [0, 1]),
  ];
}

const alphabets = { base64: alphabetOf(/[\w+/-]/), hex: alphabetOf(/[\da-f]/i) };

/** A lookup table that says for each character code whether it is a digit. */
function alphabetOf(digit: RegExp): readonly boolean[] {
  return Array.from({ length: 256 }, (_, code) => digit.test(String.fromCharCode(code)));
}

/** The runs of more than `length` digits. A regular expression can overflow its stack on a run of megabytes. */
function runsOf(bytes: Bytes, isDigit: readonly boolean[], length: number): Bytes[] {
  const runs: Bytes[] = [];
  for (let start = 0, end = 0; start < bytes.length; start = ++end) {
    while (end < bytes.length && isDigit[bytes.charCodeAt(end)]) end++;
    if (end - start > length) runs.push(bytes.slice(start, end));
  }
  return runs;
}

/** A surrogate pair is one escape, because its halves have no UTF-8 of their own. */
const jsonEscape = /\\u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|\\u[\da-fA-F]{4}|\\["\\/bfnrt]/g;

/** Unlike `decodeURIComponent`, this continues after a malformed escape. */
function percentDecoded(bytes: Bytes): Bytes {
  return bytes.replace(/%([\da-f]{2})/gi, (_all, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

function utf8(text: string): Bytes {
  return Buffer.from(text).toString('latin1');
}

/** The encodings in which Windows saves text, and which the package rejects. "ANSI" needs a text that is not ASCII. */
export const otherEncodings: readonly (readonly [name: string, encode: (text: string) => Buffer])[] = [
  ['UTF-16 LE', text => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['UTF-16 BE', text => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['UTF-16 LE without a byte order mark', text => Buffer.from(text, 'utf16le')],
  ['UTF-16 BE without a byte order mark', text => Buffer.from(text, 'utf16le').swap16()],
  ['"ANSI"', text => Buffer.from(text, 'latin1')],
];

export const notUtf8: string = 'is not UTF-8 (perhaps UTF-16 or "ANSI"); save it as UTF-8';

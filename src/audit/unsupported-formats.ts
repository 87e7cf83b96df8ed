import { notUtf8 } from '../core/decode-text.ts';
import { InvalidInputError } from '../core/errors.ts';

/** The number of leading bytes that are needed to recognize these formats. */
export const magicBytes = 10;

/** The first bytes in hex, the name of the format, and the command that converts it. */
const formats: readonly (readonly [RegExp, string, string])[] = [
  [/^(?:28b52ffd|5.2a4d18)/, 'zstd', 'zstd -dc FILE'],
  [/^fd377a585a00/, 'xz', 'xz -dc FILE'],
  [/^425a683.(?:314159|177245)/, 'bzip2', 'bzip2 -dc FILE'],
  [/^04224d18/, 'lz4', 'lz4 -dc FILE'],
  // The lines in a zip file without compression can be read as they are.
  [/^504b0304.{8}(?!0000)/, 'zip', 'unzip -p FILE'],
  [/^4c504b5348485248/, 'a journal of systemd', 'journalctl --all -o cat --file FILE'],
];

/**
 * Throws for an unsupported binary format. Some of them leave a few lines readable, which would otherwise
 * look like a short log.
 */
export function rejectUnsupportedFormat(head: Uint8Array, where: string): void {
  const hex = head.subarray(0, magicBytes).toHex();
  // A log may contain NUL bytes, but only in UTF-16 is every second byte one.
  if (/^(?:fffe|feff|(?:(?!00)..00){2}|(?:00(?!00)..){2})/.test(hex)) throw notUtf8(where);
  const [, name, command] = formats.find(([magic]) => magic.test(hex)) ?? [];
  if (name !== undefined) throw new InvalidInputError(where, `is ${name}; convert it with: ${command}`);
}

import { InvalidInputError } from '../../core/errors.ts';

const blockBytes = 512;

/** A ustar header as Go writes it: a regular file, mode 0600, owner 0. `modifiedAt` is in seconds. */
export function tarHeader(file: {
  readonly name: string;
  readonly bytes: number;
  readonly modifiedAt: number;
}): Uint8Array {
  if (file.bytes >= 8 ** 11)
    throw new InvalidInputError('entries', 'total 8 GiB or more, which is not supported');
  const block = new Uint8Array(blockBytes);
  const put = (at: number, text: string): void => {
    for (let to = 0; to < text.length; to++) block[at + to] = text.charCodeAt(to);
  };
  const octal = (value: number, digits: number): string => value.toString(8).padStart(digits, '0');
  put(0, file.name);
  put(100, octal(0o600, 7));
  put(108, octal(0, 7));
  put(116, octal(0, 7));
  put(124, octal(file.bytes, 11));
  put(136, octal(file.modifiedAt, 11));
  put(148, ' '.repeat(8));
  put(156, '0');
  put(257, 'ustar\u000000');
  put(329, octal(0, 7));
  put(337, octal(0, 7));
  put(
    148,
    `${octal(
      block.reduce((sum, byte) => sum + byte, 0),
      6,
    )}\u0000 `,
  );
  return block;
}

/** Returns the zeros that pad the last block of a file. */
export function tarPadding(bytes: number): Uint8Array {
  return new Uint8Array((blockBytes - (bytes % blockBytes)) % blockBytes);
}

export function tarEnd(): Uint8Array {
  return new Uint8Array(2 * blockBytes);
}

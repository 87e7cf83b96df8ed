export const begin = '-----BEGIN AGE ENCRYPTED FILE-----';
export const end = '-----END AGE ENCRYPTED FILE-----';

/** Encodes an age file as ASCII armor, which survives email, printers and editors. */
export function writeArmor(file: Buffer): string {
  return [begin, ...(file.toString('base64').match(/.{1,64}/g) ?? []), end, ''].join('\n');
}

export const begin = '-----BEGIN AGE ENCRYPTED FILE-----';
export const end = '-----END AGE ENCRYPTED FILE-----';

/** Writes a file of age as text that survives mail, printers and editors. */
export function writeArmor(file: Buffer): string {
  return [begin, ...(file.toString('base64').match(/.{1,64}/g) ?? []), end, ''].join('\n');
}

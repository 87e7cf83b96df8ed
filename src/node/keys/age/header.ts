import { createHmac, hkdfSync } from 'node:crypto';

/** The file key, wrapped for one recipient. */
export interface Stanza {
  /** The recipient type, followed by the arguments of that type. */
  readonly args: readonly string[];
  readonly body: Uint8Array;
}

export const versionLine = 'age-encryption.org/v1';
export const columns = 64;

export function writeHeader(stanzas: readonly Stanza[], fileKey: Uint8Array): Buffer {
  const lines = [versionLine];
  for (const { args, body } of stanzas) {
    lines.push(`-> ${args.join(' ')}`);
    const text = base64Text(body);
    // The format requires the last line to be shorter than a full line, so it may be empty.
    for (let at = 0; at <= text.length; at += columns) lines.push(text.slice(at, at + columns));
  }
  const signed = `${lines.join('\n')}\n---`;
  return Buffer.from(`${signed} ${base64Text(headerMac(Buffer.from(signed), fileKey))}\n`);
}

/** Base64 without padding. */
export function base64Text(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('base64').replace(/=+$/, '');
}

export function headerMac(header: Buffer, fileKey: Uint8Array): Buffer {
  const key = new Uint8Array(hkdfSync('sha256', fileKey, '', 'header', 32));
  const mac = createHmac('sha256', key).update(header).digest();
  key.fill(0);
  return mac;
}

import { createCipheriv, createDecipheriv, createHash, createHmac } from 'node:crypto';
import { parseJson, stringifyJson } from '../../core/json.ts';
import type { Random } from '../controls/seeded-random.ts';
import type { TokenEntry } from '../records/token.ts';
import type { Facts } from '../wire/flavor.ts';
import type { Json } from '../wire/json.ts';

/**
 * The long form in which Vault returns service tokens: the inner token (`hvs.` and 24 characters) in a signed
 * message. `key` is the cluster's.
 */
export function longToken(inner: string, key: Uint8Array): string {
  const innerBytes = Buffer.from(inner, 'latin1');
  const token = Buffer.concat([Buffer.from([0x0a, innerBytes.length]), innerBytes]);
  const mac = createHmac('sha256', key).update(token).digest();
  const message = Buffer.concat([
    Buffer.from([0x08, 0x01, 0x12, mac.length]),
    mac,
    Buffer.from([0x1a, token.length]),
    token,
  ]);
  return `hvs.${message.toString('base64url')}`;
}

/** The inner token of a long one. `undefined` if this cluster did not sign it. */
export function innerToken(long: string, key: Uint8Array): string | undefined {
  if (!long.startsWith('hvs.')) return undefined;
  const message = Buffer.from(long.slice(4), 'base64url');
  if (message[0] !== 0x08 || message[2] !== 0x12 || message[3] !== 32 || message[36] !== 0x1a)
    return undefined;
  const token = message.subarray(38, 38 + (message[37] as number));
  const mac = createHmac('sha256', key).update(token).digest();
  return mac.equals(message.subarray(4, 36)) ? token.subarray(2).toString('latin1') : undefined;
}

/** A batch token: its whole entry, encrypted. */
export function batchToken(entry: TokenEntry, key: Uint8Array, random: Random, facts: Facts): string {
  const nonce = random.bytes(12);
  const cipher = createCipheriv('aes-256-gcm', key, nonce);
  const sealed = Buffer.concat([
    nonce,
    cipher.update(stringifyJson(entry)),
    cipher.final(),
    cipher.getAuthTag(),
  ]);
  return `${facts.batchPrefix}${sealed.toString('base64url')}`;
}

export function openBatchToken(text: string, key: Uint8Array, facts: Facts): TokenEntry | undefined {
  const sealed = Buffer.from(text.slice(facts.batchPrefix.length), 'base64url');
  if (sealed.length < 29) return undefined;
  const decipher = createDecipheriv('aes-256-gcm', key, sealed.subarray(0, 12));
  decipher.setAuthTag(sealed.subarray(-16));
  try {
    const plain = Buffer.concat([decipher.update(sealed.subarray(12, -16)), decipher.final()]);
    return { ...(parseJson(plain.toString()) as Record<string, Json>), id: text } as unknown as TokenEntry;
  } catch {
    return undefined;
  }
}

/** The last part of a token's lease id: `h` and 64 hex digits, or 40 hex digits for a custom id. */
export function leaseSuffix(id: string, custom: boolean, salt: string): string {
  if (custom) return createHash('sha1').update(salt).update(id).digest('hex');
  return `h${createHmac('sha256', salt).update(id).digest('hex')}`;
}

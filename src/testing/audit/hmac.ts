import { createHmac } from 'node:crypto';
import type { AuditDevice } from '../records/audit-device.ts';

/** How many hashes are cached for each salt. The same tokens and accessors appear in many lines. */
const kept = 4096;
const longestKept = 512;
const cache = new Map<string, Map<string, string>>();

function hashesOf(salt: string): Map<string, string> {
  let hashes = cache.get(salt);
  if (hashes === undefined) {
    if (cache.size >= 16) cache.clear();
    hashes = new Map();
    cache.set(salt, hashes);
  }
  return hashes;
}

/** HMAC-SHA256 with the device's salt, as in audit entries and `sys/audit-hash`. */
export function auditHash(device: Pick<AuditDevice, 'salt'>, text: string): string {
  const hashes = hashesOf(device.salt);
  const known = hashes.get(text);
  if (known !== undefined) return known;
  const hash = `hmac-sha256:${createHmac('sha256', device.salt).update(text, 'utf8').digest('hex')}`;
  if (text.length <= longestKept) {
    if (hashes.size >= kept) hashes.clear();
    hashes.set(text, hash);
  }
  return hash;
}

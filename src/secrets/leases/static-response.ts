/** Interprets the response of a static role, whose fields differ between engines. */
import type { Envelope } from '../../core/envelope.ts';
import { isRecord } from '../../core/json.ts';
import { isSame } from '../kv/compare-data.ts';

/** The LDAP engine has `static-cred`, and the others have `static-creds`. */
export function isStaticPath(path: string): boolean {
  return /\/static-creds?\/./.test(path);
}

/** Whether a response has credentials that the server rotates, rather than leased ones or a stored secret. */
export function isStaticResponse(name: string, response: Envelope<unknown> | undefined): boolean {
  const { lease_id, data } = response ?? {};
  if (lease_id || !isRecord(data) || Object.keys(credentialsOf(data)).length === 0) return false;
  return isStaticPath(name) || 'last_vault_rotation' in data;
}

/** The time until the next rotation, by period or by schedule, or `undefined` if the engine does not say. */
export function untilRotationMs(data: unknown, wallClockMs: number): number | undefined {
  const { ttl, expiration } = Object(data);
  const leftMs = typeof ttl === 'number' ? ttl * 1000 : Date.parse(expiration) - wallClockMs;
  return Number.isNaN(leftMs) ? undefined : leftMs;
}

export function hasSameCredentials(one: unknown, other: unknown): boolean {
  return isSame(credentialsOf(one), credentialsOf(other));
}

export function wasRotatedBefore(one: unknown, other: unknown): boolean {
  return Date.parse(Object(one).last_vault_rotation) < Date.parse(Object(other).last_vault_rotation);
}

function credentialsOf(data: unknown): object {
  const fields = Object.entries(Object(data));
  return Object.fromEntries(fields.filter(([name]) => !/^(?:ttl|expiration|metadata)$|rotation/.test(name)));
}

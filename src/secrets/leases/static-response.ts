/** Interprets the response of a static role, whose fields differ between engines. */

import type { Envelope } from '../../core/envelope.ts';
import { isRecord, isSame } from '../../core/json.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { never } from '../../renewal/state.ts';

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

/** What a response says about the next rotation. */
export interface Rotation {
  /** The time until it is due, or `never` if the engine does not say. */
  readonly leftMs: number;
  /** For a role with a schedule, a text that stays the same until a rotation or another schedule. */
  readonly cycle: string | undefined;
  /** Whether a scheduled time may have passed since the last rotation, which the response would not show. */
  readonly mayBeOverdue: boolean;
  /** Whether a read may cause a rotation, as with `rotate_on_read` of Vault Enterprise. */
  readonly mayRotateOnRead: boolean;
}

export function rotationOf(data: unknown, wallClockMs: number): Rotation {
  const { ttl, expiration, rotation_schedule, last_vault_rotation, rotated_on_read } = propertiesOf(data);
  const leftMs = typeof ttl === 'number' ? ttl * 1000 : Date.parse(String(expiration)) - wallClockMs;
  const cycle = rotation_schedule ? `${rotation_schedule} ${last_vault_rotation}` : undefined;
  // A schedule is in the server's time zone, which is unknown. In every zone, its times are whole minutes.
  const isThisMinute = Math.floor(rotatedAtMs(data) / 60_000) === Math.floor(wallClockMs / 60_000);
  return {
    leftMs: Number.isNaN(leftMs) ? never : leftMs,
    cycle,
    mayBeOverdue: cycle !== undefined && !isThisMinute,
    mayRotateOnRead: rotated_on_read !== undefined,
  };
}

export function hasSameCredentials(one: unknown, other: unknown): boolean {
  return isSame(credentialsOf(one), credentialsOf(other));
}

export function wasRotatedBefore(one: unknown, other: unknown): boolean {
  return rotatedAtMs(one) < rotatedAtMs(other);
}

function rotatedAtMs(data: unknown): number {
  return Date.parse(String(propertiesOf(data).last_vault_rotation));
}

function credentialsOf(data: unknown): object {
  const fields = Object.entries(propertiesOf(data));
  return Object.fromEntries(
    fields.filter(([name]) => !/^(?:ttl|expiration|metadata|rotated_on_read)$|rotation/.test(name)),
  );
}

import { coreOf } from '../../cluster/node-of.ts';
import type { Place } from '../../endpoint/engine.ts';
import { changeUser } from './change-user.ts';
import { type Draw, newPassword } from './new-password.ts';
import { connectionOf, Failure, type StaticRole } from './records.ts';

/** Servers retry a failed rotation after this time. */
const retryMs = 10_000;

export function dueMs(role: StaticRole): number {
  return role.rotatedMs + role.rotation_period * 1000;
}

/** Sets a new password and stores the role. */
export function rotate(
  place: Place,
  name: string,
  role: StaticRole,
  rotatedMs: number,
  draw?: Draw,
): StaticRole {
  const { db_name: connection, username, rotation_statements: statements } = role;
  const password = newPassword(place.core, connectionOf(place, connection, name), role, draw);
  changeUser(place, { connection, role: name, username, statements }, { type: 'rotate', password });
  const rotated = { ...role, password, rotatedMs };
  place.storage.put(`static-role/${name}`, rotated);
  return rotated;
}

/** Rotates each password that is due once, however many periods have passed. Returns when the next one is due. */
export function rotateDue(place: Place): number {
  const nowMs = place.core.now();
  let nextMs = Number.POSITIVE_INFINITY;
  for (const name of place.storage.list('static-role/')) {
    const role = place.storage.get(`static-role/${name}`) as StaticRole;
    const lastDueMs = nowMs - ((nowMs - role.rotatedMs) % (role.rotation_period * 1000));
    const draw: Draw = generate => coreOf(place).earlyDraws.password(`${place.mount.uuid}/${name}`, generate);
    try {
      nextMs = Math.min(
        nextMs,
        dueMs(dueMs(role) > nowMs ? role : rotate(place, name, role, lastDueMs, draw)),
      );
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      nextMs = Math.min(nextMs, nowMs + retryMs);
    }
  }
  return nextMs;
}

import { coreOf } from '../../cluster/node-of.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Endpoint, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Covering } from '../../endpoint/route-coverage.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { deleteBackup, readBackup } from './rekey-backup.ts';

const onlyOpenbao = ['openbao-2.7', 'openbao-2.6'] as const;

/** The routes of the contract that this table implements. */
export type RekeyBackupRoutes = `${string} /sys/rekey/backup`;

const backupRoutes = endpoints({
  'GET /sys/rekey/backup': { fields: {}, run: readBackupAsBefore },
  'DELETE /sys/rekey/backup': { fields: {}, run: call => deleteBackup(coreOf(call).store) },
  'GET /sys/rekey/recovery-key-backup': {
    fields: {},
    run: call => readBackup(coreOf(call).store, 'recovery'),
  },
  'DELETE /sys/rekey/recovery-key-backup': {
    fields: {},
    run: call => deleteBackup(coreOf(call).store, 'recovery'),
  },
  'GET /sys/generate-root': { fields: {}, run: noOperation },
  'POST /sys/generate-root': { fields: {}, run: noOperation },
}) satisfies Covering<RekeyBackupRoutes>;

/** The parts of a rekey that need a token: backups, and on OpenBao the disabled paths. */
export const rekeyRoutes: RouteTable = {
  ...disabledPath('/sys/rekey/init', () => errorResponse('unsupported operation', 405)),
  ...disabledPath('/sys/rekey/update', () => errorResponse('unsupported operation', 405)),
  ...disabledPath('/sys/rekey/verify', () => errorResponse('unsupported operation', 405)),
  ...disabledPath('/sys/rekey-recovery-key/init', () => errorResponse('unsupported path', 404)),
  ...disabledPath('/sys/rekey-recovery-key/update', () => errorResponse('unsupported path', 404)),
  ...disabledPath('/sys/rekey-recovery-key/verify', () => errorResponse('unsupported path', 404)),
  ...disabledPath('/sys/generate-root/attempt', () => errorResponse('unsupported operation', 405)),
  ...disabledPath('/sys/generate-root/update', () => errorResponse('unsupported operation', 405)),
  ...backupRoutes,
};

/** A disabled path of OpenBao. It needs no token. */
function disabledPath(path: string, createError: () => unknown): Record<string, Endpoint> {
  const endpoint: Endpoint = {
    fields: {},
    unauthenticated: true,
    sudo: false,
    freeForm: true,
    only: onlyOpenbao,
    exists: undefined,
    run() {
      throw createError();
    },
  };
  return Object.fromEntries(
    ['GET', 'POST', 'DELETE', 'PATCH'].map(method => [`${method} ${path}`, endpoint]),
  );
}

/** Reads the backup on the older path, which fails on OpenBao 2.6 because it expects plain JSON there. */
function readBackupAsBefore(call: Pick<Call, 'core'>): LogicalResponse {
  const { store, facts } = coreOf(call);
  const backup = readBackup(store);
  if (facts.flavor !== 'openbao-2.6') return backup;
  throw multiErrorResponse(
    "unable to look up backed-up keys: error decoding backup keys: invalid character '\\x00' looking for beginning of value",
  );
}

function noOperation(): never {
  throw multiErrorResponse('unsupported operation', 405);
}

import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { findKey } from './find-key.ts';
import { periodTooShort, shortestRotation } from './key-routes.ts';
import { type KeyVersion, keyView, putKey, type TransitKey } from './transit-key.ts';

interface ConfigInput {
  readonly min_decryption_version?: number;
  readonly min_encryption_version?: number;
  readonly deletion_allowed?: boolean;
  readonly exportable?: boolean;
  readonly allow_plaintext_backup?: boolean;
  readonly auto_rotate_period?: number;
}

type Named = { readonly name: string };

function configure(call: Call<ConfigInput, Named>): LogicalResponse {
  const { input, params, core, storage } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse(`no existing key named ${params.name} could be found`);
  const period = input.auto_rotate_period ?? key.autoRotatePeriod;
  const minDecryption = newMinimum(key, 'decryption', input.min_decryption_version) || 1;
  const minEncryption = newMinimum(key, 'encryption', input.min_encryption_version);
  if (minEncryption > 0 && minEncryption < minDecryption) {
    throw errorResponse(
      `cannot set min encryption/decryption values; min encryption version of ${minEncryption} must be greater than or equal to min decryption version of ${minDecryption}`,
    );
  }
  if (period !== 0 && period < shortestRotation) throw errorResponse(periodTooShort);
  const next: TransitKey = {
    ...key,
    minDecryption,
    minEncryption,
    deletionAllowed: input.deletion_allowed ?? key.deletionAllowed,
    // This setting cannot be turned off again.
    exportable: key.exportable || input.exportable === true,
    allowPlaintextBackup: key.allowPlaintextBackup || input.allow_plaintext_backup === true,
    autoRotatePeriod: period,
    versions: minDecryption > 1 && key.firstIsLost ? { ...key.versions, 1: lostVersion } : key.versions,
  };
  const zeroed = input.min_decryption_version === 0;
  const since = core.facts.openbao ? 'Vault 0.3 (prior to the OpenBao fork)' : 'Vault 0.3';
  const warnings = zeroed ? [`since ${since}, transit key numbering starts at 1; forcing minimum to 1`] : [];
  if (isChanged(key, next)) {
    // The server stores the period even if a check below rejects the request.
    if (key.minAvailable > Math.min(minEncryption, minDecryption)) {
      putKey(storage, { ...key, autoRotatePeriod: period });
    }
    if (key.minAvailable > minEncryption) {
      throw errorResponse('min encryption version should not be less than min available version');
    }
    if (key.minAvailable > minDecryption) {
      throw errorResponse('min decryption version should not be less then min available version');
    }
    putKey(storage, { ...next, unlisted: false });
  }
  return { data: keyView(call, next), warnings };
}

const lostVersion: KeyVersion = { createdMs: 0, key: '', hmacKey: '', publicKey: '' };

function newMinimum(
  key: TransitKey,
  kind: 'decryption' | 'encryption',
  requested: number | undefined,
): number {
  const before = kind === 'decryption' ? key.minDecryption : key.minEncryption;
  if (requested === undefined) return before;
  if (requested < 0) throw errorResponse(`min ${kind} version cannot be negative`);
  if (requested > key.latest) {
    throw errorResponse(
      `cannot set min ${kind} version of ${requested}, latest key version is ${key.latest}`,
    );
  }
  return requested;
}

function isChanged(before: TransitKey, after: TransitKey): boolean {
  return (Object.keys(after) as (keyof TransitKey)[]).some(name => after[name] !== before[name]);
}

function trim(call: Call<{ readonly min_available_version?: number }, Named>): LogicalResponse {
  const { input, params, storage } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse('invalid key name');
  const requested = input.min_available_version;
  if (requested === undefined) throw errorResponse('missing min_available_version');
  const cannot = (why: string) => errorResponse(`minimum available version cannot be ${why}`);
  if (requested < key.minAvailable) throw cannot('decremented');
  if (key.minEncryption === 0) throw cannot('set when minimum encryption version is not set');
  if (requested === 0) throw errorResponse('minimum available version should be positive');
  // The misspelling is the server's.
  if (requested > key.minEncryption) throw cannot('greater than minmum encryption version');
  if (requested > key.minDecryption) throw cannot('greater than minimum decryption version');
  const kept = Object.entries(key.versions).filter(([version]) => Number(version) >= requested);
  const next: TransitKey = {
    ...key,
    minAvailable: requested,
    versions: Object.fromEntries(kept),
    unlisted: false,
  };
  putKey(storage, next);
  return { data: keyView(call, next) };
}

/** The settings of a key, and of the whole mount. */
export const configRoutes: RouteTable = endpoints({
  'POST /{+transit}/keys/{name}/config': {
    fields: {
      min_decryption_version: 'int',
      min_encryption_version: 'int',
      deletion_allowed: 'bool',
      exportable: 'bool',
      allow_plaintext_backup: 'bool',
      auto_rotate_period: 'duration',
    },
    run: configure,
  },
  'POST /{+transit}/keys/{name}/trim': { fields: { min_available_version: 'int' }, run: trim },
  'GET /{+transit}/cache-config': {
    fields: {},
    run: ({ storage }) => ({ data: { size: storage.get<number>('cache-size') ?? 0 } }),
  },
  'POST /{+transit}/cache-config': {
    fields: { size: 'int' },
    run({ storage, input }) {
      const { size = 0 } = input;
      if (size !== 0 && size < 10) throw errorResponse('size must be 0 or a value greater or equal to 10');
      storage.put('cache-size', size);
      return { data: { size } };
    },
  },
  'GET /{+transit}/config/keys': {
    fields: {},
    run: ({ storage }) => ({ data: { disable_upsert: isUpsertOff(storage) } }),
  },
  'POST /{+transit}/config/keys': {
    fields: { disable_upsert: 'bool' },
    run({ storage, input }) {
      const { disable_upsert = false } = input;
      storage.put('config', { disable_upsert });
      return { data: { disable_upsert } };
    },
  },
});

/** Whether encrypting with a missing key is rejected. Otherwise the key is created. */
export function isUpsertOff(storage: Call['storage']): boolean {
  return storage.get<{ readonly disable_upsert: boolean }>('config')?.disable_upsert ?? false;
}

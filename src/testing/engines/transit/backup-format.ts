import { createPrivateKey } from 'node:crypto';
import { fromBase64Url } from '../../engine-parts/big-integers.ts';
import type { Facts } from '../../wire/flavor.ts';
import { struct } from '../../wire/go-json-write.ts';
import { goTime } from '../../wire/go-time.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { keyType } from './key-types.ts';
import type { BackupInfo, KeyVersion, TransitKey } from './transit-key.ts';

/** A key in the format of a server's backup, which real servers can restore. */
export function toBackup(key: TransitKey, facts: Facts): JsonObject {
  const { code } = keyType(key.type);
  const shown = Object.entries(key.versions).filter(([number]) => Number(number) >= key.minDecryption);
  const keys = Object.fromEntries(shown.map(([number, version]) => [number, entry(key, version, facts)]));
  const policy = struct({
    name: key.name,
    ...(key.keySize > 0 && { key_size: key.keySize }),
    keys,
    derived: key.derived,
    kdf: key.derived ? 1 : 0,
    convergent_encryption: key.convergent,
    exportable: key.exportable,
    min_decryption_version: key.minDecryption,
    min_encryption_version: key.minEncryption,
    latest_version: key.latest,
    archive_version: key.latest,
    archive_min_version: key.minAvailable,
    min_available_version: key.minAvailable,
    deletion_allowed: key.deletionAllowed,
    convergent_version: key.convergent ? -1 : 0,
    type: facts.openbao ? code.openbao : code.vault,
    backup_info: info(key.backupInfo),
    restore_info: info(key.restoreInfo),
    allow_plaintext_backup: key.allowPlaintextBackup,
    version_template: '',
    storage_prefix: '',
    auto_rotate_period: BigInt(key.autoRotatePeriod) * 1_000_000_000n,
    Imported: key.imported,
    AllowImportedKeyRotation: key.allowRotation,
    ...(facts.openbao
      ? { soft_deleted: key.softDeleted }
      : { ParameterSet: '', HybridConfig: struct({ PQCKeyType: 0, ECKeyType: 0 }) }),
  });
  const archived: Json[] = [];
  for (let number = key.minAvailable; number <= key.latest; number++) {
    archived.push(entry(key, key.versions[number], facts));
  }
  return struct({ policy, archived_keys: { keys: archived } });
}

function info(value: BackupInfo | null): JsonObject | null {
  return value && struct({ time: goTime(value.timeMs), version: value.version });
}

function entry(key: TransitKey, version: KeyVersion | undefined, facts: Facts): JsonObject {
  const { curve, rsaBits } = keyType(key.type);
  const full = {
    key: curve || rsaBits || !version ? null : version.key,
    hmac_key: version?.hmacKey ?? null,
    time: version ? goTime(version.createdMs) : '0001-01-01T00:00:00Z',
    ec_x: null,
    ec_y: null,
    ec_d: null,
    rsa_key: null,
    rsa_public_key: null,
    public_key: rsaBits || !version ? '' : version.publicKey,
    ...(version && curve && curveNumbers(version)),
    ...(version && rsaBits && rsaNumbers(version, facts)),
    convergent_version: version && key.convergent ? 3 : 0,
    creation_time: version ? Math.floor(version.createdMs / 1000) : 0,
    certificate_chain: null,
    ...(facts.flavor === 'openbao-2.7' && { external_key_ref: '' }),
  };
  return struct(facts.openbao ? full : withoutEmpty(full));
}

/** Vault leaves out empty members, except for the two keys. */
function withoutEmpty(members: JsonObject): JsonObject {
  const always = new Set(['key', 'hmac_key', 'time', 'creation_time']);
  return Object.fromEntries(
    Object.entries(members).filter(
      ([name, value]) => always.has(name) || (value !== null && value !== '' && value !== 0),
    ),
  );
}

function curveNumbers({ key }: KeyVersion): JsonObject {
  const { x, y, d } = createPrivateKey(key).export({ format: 'jwk' });
  return { ec_x: number(x), ec_y: number(y), ec_d: number(d) };
}

function rsaNumbers({ key }: KeyVersion, facts: Facts): JsonObject {
  const { n, e, d, p, q, dp, dq, qi } = createPrivateKey(key).export({ format: 'jwk' });
  const E = number(e);
  return {
    rsa_key: struct({
      N: number(n),
      E,
      D: number(d),
      Primes: [number(p), number(q)],
      Precomputed: struct({ Dp: number(dp), Dq: number(dq), Qinv: number(qi), CRTValues: [] }),
    }),
    rsa_public_key: facts.openbao ? null : struct({ N: number(n), E }),
  };
}

function number(text: string | undefined): bigint {
  return fromBase64Url(text as string);
}

import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import { newRsaKey } from '../../engine-parts/rsa-key.ts';
import { checkName } from '../../wire/check-name.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { findKey } from './find-key.ts';
import { importedVersion, unwrapImport } from './import-material.ts';
import { attempt, KeyFailure, orErrorResponse } from './key-failure.ts';
import { isKeyType, type KeyTypeName, keyType } from './key-types.ts';
import { newKey, publicPem } from './new-key.ts';
import { putKey, type TransitKey, wrappingKeyPath } from './transit-key.ts';

type Named = { readonly name: string };

/** The key that wraps imported keys. Generated on first use. */
function wrappingPem({ storage, core }: Pick<Call, 'storage' | 'core'>): string {
  const known = storage.get<string>(wrappingKeyPath);
  if (known !== undefined) return known;
  const pem = newRsaKey(4096, core.random);
  storage.put(wrappingKeyPath, pem);
  return pem;
}

interface ImportInput {
  readonly ciphertext?: string;
  readonly public_key?: string;
  readonly hash_function?: string;
  readonly type?: string;
  readonly derived?: boolean;
  readonly convergent_encryption?: boolean;
  readonly exportable?: boolean;
  readonly allow_plaintext_backup?: boolean;
  readonly allow_rotation?: boolean;
  readonly auto_rotate_period?: number;
}

function importKey(call: Call<ImportInput, Named>): undefined {
  const { input, params, core, storage } = call;
  checkName(params.name);
  const { type = 'aes256-gcm96', derived = false, auto_rotate_period: period = 0 } = input;
  if (period > 0 && !input.allow_rotation) {
    throw multiErrorResponse('allow_rotation must be set to true if auto-rotation is enabled');
  }
  if (!isKeyType(type, core.facts.flavor)) throw errorResponse(`unknown key type: ${type}`);
  if (findKey(call, params.name) !== undefined) {
    throw multiErrorResponse(
      'the import path cannot be used with an existing key; use import-version to rotate an existing imported key',
    );
  }
  const material = keyOf(call, type, 'error importing key: ');
  if (input.convergent_encryption) {
    throw multiErrorResponse('import cannot be used on keys with convergent encryption enabled');
  }
  // OpenBao derives from imported keys differently than from the keys that it generates.
  if (derived && (core.facts.openbao || !keyType(type).derivation)) {
    throw new UnsupportedByFake('an import of a derived key');
  }
  const version = attempt(() => importedVersion(type, material, core.now(), core.random));
  if (version instanceof KeyFailure) throw multiErrorResponse(`error importing key: ${version.text}`);
  const settings = {
    name: params.name,
    type,
    derived,
    keySize: type === 'hmac' ? material.length : 0,
    exportable: input.exportable ?? false,
    allowPlaintextBackup: input.allow_plaintext_backup ?? false,
    allowRotation: input.allow_rotation ?? false,
    autoRotatePeriod: period,
    imported: true,
    versions: { 1: version },
  };
  putKey(storage, newKey(settings, core.now(), core.random));
}

interface VersionInput {
  readonly ciphertext?: string;
  readonly public_key?: string;
  readonly hash_function?: string;
  readonly version?: number;
}

function importVersion(call: Call<VersionInput, Named>): undefined {
  const { input, params, core, storage } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) {
    throw multiErrorResponse(
      `no key found with name ${params.name}; to import a new key, use the import/ endpoint`,
    );
  }
  if (!key.imported) {
    throw multiErrorResponse('the import_version endpoint can only be used with an imported key');
  }
  const material = keyOf(call, key.type, '');
  if (input.version) throw intoVersion(key, input.version);
  const version = orErrorResponse(() => importedVersion(key.type, material, core.now(), core.random));
  const latest = key.latest + 1;
  putKey(storage, {
    ...key,
    latest,
    keySize: key.type === 'hmac' ? material.length : 0,
    versions: { ...key.versions, [latest]: version },
  });
}

/** An existing version can only get the private half of its public key. */
function intoVersion(key: TransitKey, version: number): unknown {
  if (key.versions[version] === undefined) return multiErrorResponse('no such key version');
  if (!keyType(key.type).signing) {
    return multiErrorResponse('provided type does not support importing key versions');
  }
  return new UnsupportedByFake('an import into a version of a key');
}

function keyOf(call: Call<VersionInput, Named>, type: KeyTypeName, before: string): Uint8Array {
  const { ciphertext, public_key: publicKey, hash_function: hashFunction = 'SHA256' } = call.input;
  if (ciphertext) return unwrapImport(ciphertext, hashFunction, () => wrappingPem(call));
  if (!keyType(type).signing) throw multiErrorResponse('provided type does not support public_key import');
  if (publicKey) throw new UnsupportedByFake('an import of a public key');
  throw multiErrorResponse(`${before}error parsing public key: not in PEM format`);
}

const sources = { ciphertext: 'string', public_key: 'string', hash_function: 'string' } as const;

/** Imported keys. */
export const importRoutes: RouteTable = endpoints({
  'GET /{+transit}/wrapping_key': {
    fields: {},
    run: call => ({ data: { public_key: publicPem(wrappingPem(call)) } }),
  },
  'POST /{+transit}/keys/{name}/import': {
    fields: {
      ...sources,
      type: 'string',
      derived: 'bool',
      convergent_encryption: 'bool',
      exportable: 'bool',
      allow_plaintext_backup: 'bool',
      allow_rotation: 'bool',
      context: 'string',
      auto_rotate_period: 'duration',
    },
    run: importKey,
  },
  'POST /{+transit}/keys/{name}/import_version': {
    fields: { ...sources, version: 'int' },
    run: importVersion,
  },
});

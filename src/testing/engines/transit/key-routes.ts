import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { ed25519Key } from '../../engine-parts/ed25519.ts';
import { checkName } from '../../wire/check-name.ts';
import { vaultFlavors } from '../../wire/flavor.ts';
import { decodeBase64 } from '../../wire/go-base64.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { listPage, pageFields } from '../list-page.ts';
import { bytesForContext } from './derived-key.ts';
import { findKey } from './find-key.ts';
import { orErrorResponse } from './key-failure.ts';
import { isKeyType, type KeyTypeName, keyType } from './key-types.ts';
import { newKey, rotated } from './new-key.ts';
import {
  deleteKey,
  failIfSoftDeleted,
  keyNames,
  keyView,
  putKey,
  storedKey,
  type TransitKey,
} from './transit-key.ts';

interface CreateInput {
  readonly type?: string;
  readonly derived?: boolean;
  readonly convergent_encryption?: boolean;
  readonly exportable?: boolean;
  readonly allow_plaintext_backup?: boolean;
  readonly auto_rotate_period?: number;
  readonly key_size?: number;
  readonly external_key_ref?: string;
  readonly parameter_set?: string;
  readonly hybrid_key_type_pqc?: string;
}

type Named = { readonly name: string };

export const shortestRotation = 3600;
export const periodTooShort = 'auto rotate period must be 0 to disable or at least an hour';

const openbaoOnly = ['openbao-2.7', 'openbao-2.6'] as const;

const createFields = {
  type: 'string',
  derived: 'bool',
  convergent_encryption: 'bool',
  exportable: 'bool',
  allow_plaintext_backup: 'bool',
  context: 'string',
  auto_rotate_period: 'duration',
  key_size: 'int',
  external_key_ref: 'string',
  managed_key_name: 'string',
  managed_key_id: 'string',
  parameter_set: 'string',
  hybrid_key_type_pqc: 'string',
  hybrid_key_type_ec: 'string',
} as const;

function create(call: Call<CreateInput, Named>): LogicalResponse {
  const { input, params, core, storage } = call;
  checkName(params.name);
  const { type = 'aes256-gcm96', key_size: keySize = 0, auto_rotate_period: period = 0 } = input;
  const { derived = false, convergent_encryption: convergent = false } = input;
  if (period !== 0 && period < shortestRotation) throw errorResponse(periodTooShort);
  if (convergent && !derived) throw errorResponse('convergent encryption requires derivation to be enabled');
  if (!isKeyType(type, core.facts.flavor)) throw unknownType(call, type);
  if (keySize !== 0 && type !== 'hmac') throw errorResponse(`key_size is not valid for algorithm ${type}`);
  if (keySize !== 0 && (keySize < 32 || keySize > 512)) throw errorResponse(`invalid key_size ${keySize}`);
  if (input.external_key_ref) throw errorResponse('must provide type=external-key to use external_key_ref');
  const known = findKey(call, params.name);
  if (known !== undefined) return { data: keyView(call, known) };
  checkDerivation(type, derived, convergent);
  const key = orErrorResponse(() =>
    newKey(
      {
        name: params.name,
        type,
        derived,
        convergent,
        keySize,
        exportable: input.exportable ?? false,
        allowPlaintextBackup: input.allow_plaintext_backup ?? false,
        autoRotatePeriod: period,
      },
      core.now(),
      core.random,
    ),
  );
  putKey(storage, key);
  return { data: keyView(call, key) };
}

function checkDerivation(type: KeyTypeName, derived: boolean, convergent: boolean): void {
  const { derivation, aead } = keyType(type);
  if (derived && !derivation) {
    throw multiErrorResponse(
      `key derivation and convergent encryption not supported for keys of type ${type}`,
    );
  }
  if (convergent && !aead)
    throw multiErrorResponse(`convergent encryption not supported for keys of type ${type}`);
}

/** The error that a flavor returns for a key type that the fake does not support. */
function unknownType({ core, input }: Call<CreateInput, Named>, type: string): unknown {
  if (type === 'external-key' && core.facts.flavor === 'openbao-2.7') {
    return new UnsupportedByFake('transit keys of type external-key');
  }
  if (core.facts.openbao) return errorResponse(`unknown key type ${type}`);
  switch (type) {
    case 'managed_key':
      return multiErrorResponse('managed keys are supported within enterprise edition only');
    case 'aes128-cbc':
    case 'aes256-cbc':
    case 'aes128-cmac':
    case 'aes256-cmac':
      return errorResponse(`key type ${type} is only available in enterprise versions of Vault`);
    case 'ml-dsa':
    case 'slh-dsa':
      if (!input.parameter_set) return errorResponse(`invalid parameter set  for key type ${type}`);
      return new UnsupportedByFake(`transit keys of type ${type}`);
    case 'hybrid':
      if (!input.hybrid_key_type_pqc) {
        return errorResponse('invalid config for hybrid key: invalid PQC key type: ');
      }
      return new UnsupportedByFake('transit keys of type hybrid');
    case 'aes192-cmac':
      return new UnsupportedByFake('transit keys of type aes192-cmac');
    default:
      return errorResponse(`unknown key type ${type}`);
  }
}

function read(call: Call<{ readonly context?: string }, Named>): LogicalResponse | undefined {
  checkName(call.params.name);
  const context = decodeBase64(call.input.context ?? '');
  const key = findKey(call, call.params.name);
  if (key === undefined) return undefined;
  if (!(context instanceof Uint8Array)) throw errorResponse('failed to base64-decode context');
  if (!key.derived || key.type !== 'ed25519' || context.length === 0) return { data: keyView(call, key) };
  if (key.softDeleted) {
    throw multiErrorResponse(
      'failed to derive key to return public component: refusing to use soft-deleted key',
    );
  }
  const publicKey = (text: string) => ed25519Key(bytesForContext(text, context, 32)).publicKey;
  return { data: keyView(call, key, version => publicKey(version.key).toBase64()) };
}

function remove({ storage, params }: Call<Record<never, never>, Named>): undefined {
  checkName(params.name);
  const failed = `error deleting policy ${params.name}: `;
  const key = storedKey(storage, params.name);
  if (key === undefined) throw errorResponse(`${failed}could not delete key; not found`);
  if (!key.deletionAllowed) throw errorResponse(`${failed}deletion is not allowed for this key`);
  deleteKey(storage, params.name);
}

function rotate(call: Call<{ readonly external_key_ref?: string }, Named>): LogicalResponse {
  const { params, core, storage } = call;
  checkName(params.name);
  const key = findKey(call, params.name);
  if (key === undefined) throw errorResponse('key not found');
  if (call.input.external_key_ref) throw new UnsupportedByFake('external_key_ref on a rotation');
  orErrorResponse(() => failIfSoftDeleted(key, true));
  if (key.imported && !key.allowRotation) {
    throw multiErrorResponse(`imported key ${key.name} does not allow rotation within Vault`);
  }
  const next: TransitKey = { ...rotated(key, core.now(), core.random), imported: false, unlisted: false };
  putKey(storage, next);
  return { data: keyView(call, next) };
}

function setSoftDeleted(
  call: Call<Record<never, never>, Named>,
  softDeleted: boolean,
): LogicalResponse | undefined {
  checkName(call.params.name);
  const key = findKey(call, call.params.name);
  if (key === undefined) return undefined;
  const next: TransitKey = { ...key, softDeleted, unlisted: false };
  putKey(call.storage, next);
  const already = softDeleted ? 'key was already marked as soft deleted' : 'key was already restored';
  return { data: keyView(call, next), ...(key.softDeleted === softDeleted && { warnings: [already] }) };
}

export const keyRoutes: RouteTable = endpoints({
  'LIST /{+transit}/keys': {
    fields: pageFields,
    run: call => listPage(call, keyNames(call.storage, call.core.facts.openbao)),
  },
  'GET /{+transit}/keys/{name}': { fields: { context: 'string' }, run: read },
  'POST /{+transit}/keys/{name}': {
    fields: createFields,
    fieldsOnly: {
      external_key_ref: ['openbao-2.7'],
      managed_key_name: vaultFlavors,
      managed_key_id: vaultFlavors,
      parameter_set: vaultFlavors,
      hybrid_key_type_pqc: vaultFlavors,
      hybrid_key_type_ec: vaultFlavors,
    },
    run: create,
  },
  'DELETE /{+transit}/keys/{name}': { fields: {}, run: remove },
  'POST /{+transit}/keys/{name}/rotate': {
    fields: { external_key_ref: 'string', managed_key_name: 'string', managed_key_id: 'string' },
    fieldsOnly: {
      external_key_ref: ['openbao-2.7'],
      managed_key_name: vaultFlavors,
      managed_key_id: vaultFlavors,
    },
    run: rotate,
  },
  'DELETE /{+transit}/keys/{name}/soft-delete': {
    fields: {},
    only: openbaoOnly,
    run: call => setSoftDeleted(call, true),
  },
  'POST /{+transit}/keys/{name}/soft-delete-restore': {
    fields: {},
    only: openbaoOnly,
    run: call => setSoftDeleted(call, false),
  },
});

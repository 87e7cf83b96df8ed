import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { checkName } from '../../wire/check-name.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { byokExport } from './byok-export.ts';
import { findKey } from './find-key.ts';
import { orErrorResponse } from './key-failure.ts';
import { keyType } from './key-types.ts';
import { failIfSoftDeleted, type KeyVersion, requestedVersions, type TransitKey } from './transit-key.ts';

type ExportType = 'encryption-key' | 'signing-key' | 'hmac-key' | 'public-key' | 'certificate-chain';

const exportTypes = new Set<string>([
  'encryption-key',
  'signing-key',
  'hmac-key',
  'public-key',
  'certificate-chain',
]);

const isExportType = (name: string): name is ExportType => exportTypes.has(name);

function exportKey(
  call: Call<unknown, { readonly type: string; readonly name: string }>,
  requested: string,
): LogicalResponse | undefined {
  const { params, core } = call;
  checkName(params.name);
  if (!isExportType(params.type)) {
    throw errorResponse(
      params.type === 'cmac-key' && !core.facts.openbao
        ? 'key type cmac-key is only available in enterprise versions of Vault'
        : `invalid export type: ${params.type}`,
    );
  }
  const type = params.type;
  const key = findKey(call, params.name);
  if (key === undefined) return undefined;
  if (!key.exportable && type !== 'public-key' && type !== 'certificate-chain') {
    throw errorResponse('private key material is not exportable');
  }
  orErrorResponse(() => failIfSoftDeleted(key, true));
  checkExport(key, type);
  const versions = requestedVersions(key, requested);
  const keys = Object.fromEntries(
    versions.map(([number, version]) => [number, exported(key, version, type)]),
  );
  return { data: { name: key.name, type: key.type, keys } };
}

function checkExport(key: TransitKey, type: ExportType): void {
  const { encryption, signing } = keyType(key.type);
  if (type === 'encryption-key' && !encryption) throw errorResponse('encryption not supported for the key');
  if (type === 'signing-key' && !signing) throw errorResponse('signing not supported for the key');
  if (type === 'certificate-chain' && !signing) {
    throw errorResponse('certificate chain not supported for keys that do not support signing');
  }
}

function exported(key: TransitKey, version: KeyVersion, type: ExportType): string {
  switch (type) {
    case 'hmac-key':
      return version.hmacKey;
    case 'certificate-chain':
      throw multiErrorResponse('selected key version does not have a certificate chain imported');
    case 'public-key':
      if (version.publicKey === '') {
        throw multiErrorResponse(`unknown key type ${key.type} for export type public-key`);
      }
      return keyType(key.type).curve ? version.publicKey.trim() : version.publicKey;
    default:
      return version.key;
  }
}

function unsupported(what: string): () => never {
  return () => {
    throw new UnsupportedByFake(`transit/${what}`);
  };
}

const openbaoOnly = ['openbao-2.7', 'openbao-2.6'] as const;

export const exportRoutes: RouteTable = endpoints({
  'GET /{+transit}/export/{type}/{name}': { fields: {}, run: call => exportKey(call, '') },
  'GET /{+transit}/export/{type}/{name}/{version}': {
    fields: {},
    run: call => exportKey(call, call.params.version),
  },
  'GET /{+transit}/byok-export/{destination}/{source}': {
    fields: { hash: 'string' },
    run: call => byokExport(call, ''),
  },
  'GET /{+transit}/byok-export/{destination}/{source}/{version}': {
    fields: { hash: 'string' },
    run: call => byokExport(call, call.params.version),
  },
  'POST /{+transit}/keys/{name}/csr': { fields: {}, run: unsupported('keys/:name/csr') },
  'POST /{+transit}/keys/{name}/set-certificate': {
    fields: {},
    run: unsupported('keys/:name/set-certificate'),
  },
  'POST /{+transit}/derive-key/{name}': { fields: {}, only: openbaoOnly, run: unsupported('derive-key') },
});

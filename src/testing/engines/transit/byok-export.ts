import { constants, createCipheriv, createPrivateKey, publicEncrypt } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { ed25519Pkcs8 } from '../../engine-parts/ed25519.ts';
import { checkName } from '../../wire/check-name.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { findKey } from './find-key.ts';
import { keyType } from './key-types.ts';
import { type KeyVersion, requestedVersions, type TransitKey } from './transit-key.ts';

type Ends = { readonly destination: string; readonly source: string };

const hashFunctions = new Set(['sha1', 'sha224', 'sha256', 'sha384', 'sha512']);

/**
 * Wraps each version of a key for an RSA key, in the format of imports: with a new AES key, which is encrypted with
 * OAEP.
 */
export function byokExport(
  call: Call<{ readonly hash?: string }, Ends>,
  requested: string,
): LogicalResponse | undefined {
  const { input, params, core } = call;
  checkName(params.destination);
  checkName(params.source);
  const destination = findKey(call, params.destination);
  if (destination === undefined) throw multiErrorResponse('no such destination key to export to');
  const source = findKey(call, params.source);
  if (source === undefined) throw multiErrorResponse('no such source key for export');
  if (!source.exportable) throw errorResponse('key is not exportable');
  const versions = requestedVersions(source, requested);
  const publicKey = wrappingKeyOf(destination, core.facts.flavor === 'openbao-2.7');
  const { hash = 'SHA256' } = input;
  const oaepHash = hash.toLowerCase();
  if (!hashFunctions.has(oaepHash)) throw multiErrorResponse(`unknown hash function: ${hash}`);
  const wrap = (version: KeyVersion): string => {
    const ephemeral = core.random.bytes(32);
    const padding = constants.RSA_PKCS1_OAEP_PADDING;
    const cipher = createCipheriv('id-aes256-wrap-pad', ephemeral, Buffer.from('a65959a6', 'hex'));
    return Buffer.concat([
      publicEncrypt({ key: publicKey, padding, oaepHash }, ephemeral),
      cipher.update(plainKey(source, version)),
      cipher.final(),
    ]).toBase64();
  };
  const keys = Object.fromEntries(versions.map(([number, version]) => [number, wrap(version)]));
  return { data: { name: source.name, type: source.type, keys } };
}

function wrappingKeyOf({ type, versions, latest }: TransitKey, is27: boolean): string {
  const { signing, rsaBits } = keyType(type);
  if (!signing) {
    throw multiErrorResponse(
      is27
        ? `key wrapping (requring message signing) is not supported for key type ${type}`
        : `message signing not supported for key type ${type}`,
    );
  }
  if (rsaBits === undefined) throw multiErrorResponse('unsupported key type in use; must be a rsa key');
  return versions[latest]?.publicKey ?? '';
}

/** The bytes of a symmetric key, or PKCS #8. */
function plainKey({ type }: TransitKey, { key }: KeyVersion): Uint8Array {
  if (type === 'ed25519') return ed25519Pkcs8(Uint8Array.fromBase64(key));
  if (!keyType(type).signing) return Uint8Array.fromBase64(key);
  return createPrivateKey(key).export({ type: 'pkcs8', format: 'der' });
}

import { InvalidInputError, VaultError } from '../core/errors.ts';
import { readIfAllowed } from '../http/ignore-failure.ts';
import { productOfServer } from '../http/response/unsupported-fields.ts';
import type { CallOptions, Requester } from '../routes.ts';

/** The number of fields that a public key has in a certificate, by the start of its type. */
const keyFields: readonly (readonly [type: string, count: number])[] = [
  ['ssh-ed25519', 1],
  ['ssh-rsa', 2],
  ['ssh-dss', 4],
  ['ecdsa-', 2],
  ['sk-ssh-ed25519', 2],
  ['sk-ecdsa-', 3],
];

/**
 * Rejects an SSH certificate without principals, which can be valid for any user or host, unless its role allows that.
 *
 * @param rolePath - The path at which the role is read.
 */
export async function checkPrincipals(
  vault: Requester,
  certificate: unknown,
  rolePath: string,
  options: CallOptions & { readonly where: string },
): Promise<void> {
  if (typeof certificate !== 'string' || !lacksPrincipals(certificate)) return;
  // Vault signs one only if the role allows it. OpenBao also does if the role allows any name.
  if ((await productOfServer(vault, options)) === 'vault') return;
  const role = await readIfAllowed(vault, { route: 'GET /{+path}', params: { path: rolePath } }, options);
  if (role?.['allow_empty_principals'] === true) return;
  const permission = role === undefined ? `, and this token "read" on ${rolePath}` : '';
  throw new VaultError(
    'INVALID_REQUEST',
    `${options.where}: the certificate was discarded, because it names no principal, and may be valid for any user or host; pass "valid_principals". To get such a certificate, give the role "allow_empty_principals"${permission}`,
  );
}

/** The same for a certificate that will be wrapped, and so must be judged by its request. */
export async function checkWrappedPrincipals(
  vault: Requester,
  { valid_principals, cert_type }: Readonly<Record<string, unknown>>,
  rolePath: string,
  options: CallOptions,
): Promise<void> {
  if (valid_principals) return;
  const role = await readIfAllowed(vault, { route: 'GET /{+path}', params: { path: rolePath } }, options);
  if (
    role?.['key_type'] !== 'ca' ||
    role['allow_empty_principals'] ||
    (role['default_user'] && cert_type !== 'host')
  )
    return;
  throw new InvalidInputError(
    'request.valid_principals',
    'is missing, so the certificate may be valid for any user or host; name one, or give the role "allow_empty_principals"',
  );
}

/** A certificate has its type, a nonce, the key, a serial number and a kind of 12 bytes, the key ID, and the principals. */
function lacksPrincipals(certificate: string): boolean {
  const [type = '', encoded = ''] = certificate.trim().split(' ');
  const [, count] = keyFields.find(([start]) => type.startsWith(start)) ?? [];
  if (count === undefined) return false;
  try {
    const bytes = Uint8Array.fromBase64(encoded);
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const skip = (at: number, fields: number): number =>
      fields === 0 ? at : skip(at + 4 + view.getUint32(at), fields - 1);
    return view.getUint32(skip(skip(0, 2 + count) + 12, 1)) === 0;
  } catch {
    // A mock may return any text.
    return false;
  }
}

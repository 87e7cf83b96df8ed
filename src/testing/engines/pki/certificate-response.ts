import { createPrivateKey, X509Certificate } from 'node:crypto';
import type { Facts } from '../../wire/flavor.ts';
import type { JsonObject } from '../../wire/json.ts';
import { keyIdsOf } from '../../x509/extensions.ts';
import { fromPem } from '../../x509/pem.ts';
import type { RequestInput } from './certificate-request.ts';
import { isSignedBy } from './issuers.ts';

export function serialOf(pem: string): string {
  return new X509Certificate(pem).serialNumber.toLowerCase().replaceAll(/..(?!$)/g, '$&:');
}

/** Vault 2 names the key that has signed a certificate. */
export function authorityOf(pem: string, { vault2 }: Facts): JsonObject {
  if (!vault2) return {};
  const { authority_key_id, subject_key_id } = keyIdsOf(new X509Certificate(pem));
  return { authority_key_id: authority_key_id || subject_key_id };
}

export function expiryMsOf(pem: string): number {
  return Date.parse(new X509Certificate(pem).validTo);
}

export function encoded({ format }: RequestInput, pem: string): string {
  return format === 'der' ? fromPem(pem).toString('base64') : pem;
}

export function keyData(
  input: RequestInput,
  pem: string,
): { readonly private_key: string; readonly private_key_type: string } {
  const key = createPrivateKey(pem);
  const shown =
    input.private_key_format === 'pkcs8'
      ? key.export({ type: 'pkcs8', format: 'pem' }).toString().trim()
      : pem;
  return { private_key: encoded(input, shown), private_key_type: String(key.asymmetricKeyType) };
}

/** A new certificate in the requested format. A root has an empty chain. */
export function certificateData(
  input: RequestInput,
  issued: { readonly pem: string; readonly chain: readonly string[]; readonly key?: string | undefined },
): JsonObject {
  const { pem, chain } = issued;
  const key = issued.key === undefined ? undefined : keyData(input, issued.key);
  const shownChain = chain.filter(each => !(input.remove_roots_from_chain && isSignedBy(each, each)));
  return {
    ...key,
    ...(shownChain.length > 0 && { ca_chain: shownChain.map(each => encoded(input, each)) }),
    certificate:
      input.format === 'pem_bundle' ? [issued.key ?? [], pem, chain].flat().join('\n') : encoded(input, pem),
    issuing_ca: encoded(input, chain[0] ?? pem),
    serial_number: serialOf(pem),
    expiration: expiryMsOf(pem) / 1000,
  };
}

import { parseCertificate } from '../../engine-parts/certificates-in.ts';
import { parsePrivateKey } from '../../engine-parts/key-pair.ts';
import type { Facts } from '../../wire/flavor.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { isAuthority } from '../../x509/extensions.ts';
import { pemBlocks } from '../../x509/pem.ts';
import { decodeProblem } from './decode-settings.ts';
import type { AnyRole } from './records.ts';

type Config = Readonly<Record<string, string>>;

const rsaBits = [0, 2048, 3072, 4096];

/** Rejects an invalid `credential_type`, and a `credential_config` that does not fit it. */
export function checkCredential(
  { credential_type: type, credential_config: config = {} }: AnyRole,
  facts: Facts,
): void {
  if (type === 'password') return;
  if (type !== 'rsa_private_key' && type !== 'client_certificate')
    throw errorResponse(`invalid credential_type ${JSON.stringify(type)}`);
  const problem =
    decodeProblem(config, { key_bits: 'int' }, facts) ??
    (type === 'rsa_private_key' ? keyProblem(config) : certificateProblem(config, facts));
  if (problem !== undefined) throw errorResponse(`credential_config validation failed: ${problem}`);
}

function keyProblem({ format = '', key_bits = '' }: Config): string | undefined {
  if (!['', 'pkcs8'].includes(format.toLowerCase())) return `invalid format: ${format}`;
  return rsaBits.includes(Number(key_bits)) ? undefined : `invalid key_bits: ${key_bits}`;
}

function certificateProblem(config: Config, facts: Facts): string | undefined {
  const { key_type = '', key_bits = '', signature_bits = '', ca_cert = '', ca_private_key = '' } = config;
  if (!['rsa', 'ec', 'ed25519'].includes(key_type)) return 'invalid key_type';
  const sizes = key_type === 'rsa' ? rsaBits : [0, 224, 256, 384, 521];
  if (key_type !== 'ed25519' && !sizes.includes(Number(key_bits))) return 'invalid key_bits';
  if (![0, 256, 384, 512].includes(Number(signature_bits))) return 'invalid signature_bits';
  const missing = ['common_name_template', 'ca_cert', 'ca_private_key'].find(name => !config[name]);
  if (missing !== undefined) return `missing required ${missing}`;
  return bundleProblem(`${ca_cert}\n${ca_private_key}`, facts);
}

/** A server concatenates the CA's certificate and key, and distinguishes them by their content alone. */
function bundleProblem(bundle: string, { openbao }: Facts): string | undefined {
  const blocks = pemBlocks(bundle);
  const [key, secondKey] = blocks.flatMap(({ bytes }) => parsePrivateKey(bytes) ?? []);
  const [certificate] = blocks.flatMap(({ bytes }) => parseCertificate(bytes) ?? []);
  if (secondKey) return 'more than one private key given; provide only one private key in the bundle';
  if (blocks.at(-1)?.rest !== '') return 'no data found in PEM block';
  if (key === undefined) return 'private key not found in the PEM bundle';
  if (certificate === undefined) return 'certificate not found in the PEM bundle';
  if (!isAuthority(certificate)) return 'the given certificate is not marked for CA use';
  if (openbao && !certificate.checkPrivateKey(key))
    return 'verification of parsed bundle failed: public key of certificate does not match private key';
  return undefined;
}

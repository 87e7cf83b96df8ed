import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import { checkChoice, checkEndpoint, checkKeys, checkLine, optionalLine } from './check-settings.ts';
import { type SealConfig, type SealConfigOptions, sealConfigOptions } from './seal-config.ts';
import { block } from './write-hcl.ts';

type Fields<Seal> = {
  readonly required: readonly (keyof Seal)[];
  readonly optional: readonly (keyof Seal)[];
};

const fields: { readonly [Seal in SealConfig as Seal['type']]: Fields<Seal> } = {
  shamir: { required: [], optional: [] },
  transit: {
    required: ['address', 'mount_path', 'key_name'],
    optional: ['namespace', 'tls_ca_cert', 'tls_client_cert', 'tls_client_key', 'tls_server_name'],
  },
  static: { required: ['current_key_id', 'current_key'], optional: ['previous_key_id', 'previous_key'] },
  awskms: { required: ['region', 'kms_key_id'], optional: ['endpoint'] },
  gcpckms: { required: ['project', 'region', 'key_ring', 'crypto_key'], optional: [] },
  azurekeyvault: {
    required: ['vault_name', 'key_name'],
    optional: ['tenant_id', 'client_id', 'environment'],
  },
};
const credentials = ['token', 'access_key', 'secret_key', 'session_token', 'client_secret', 'credentials'];
const pairs = [
  ['previous_key_id', 'previous_key'],
  ['tls_client_cert', 'tls_client_key'],
] as const;

/**
 * Returns the `seal` block of a server's configuration as HCL, or an empty string for Shamir, which needs
 * none. Tokens and keys are rejected, so the result can be kept in version control. Sends no request.
 *
 * OpenBao 2.7 has `transit` and `static` built in, and needs a plugin for each cloud seal.
 *
 * @throws {@link InvalidInputError} for a field that is missing, unknown or secret.
 *
 * @example
 * ```ts
 * import { renderSealConfig } from '@org/vault-lifecycle/lifecycle';
 *
 * console.log(renderSealConfig({ type: 'awskms', region: 'eu-west-1', kms_key_id: 'alias/vault' }));
 * ```
 */
export function renderSealConfig(seal: SealConfig, options: SealConfigOptions = {}): string {
  const { disabled } = readOptions('renderSealConfig', options, sealConfigOptions, arguments[2]);
  return sealBlock('seal', seal, disabled === true);
}

/** @param where - The name of the argument, for messages. */
export function sealBlock(where: string, seal: SealConfig, disabled: boolean): string {
  const type = checkChoice(`${where}.type`, seal?.type, Object.keys(fields) as SealConfig['type'][]);
  const secret = credentials.find(name => name in seal);
  if (secret !== undefined) {
    throw new InvalidInputError(
      `${where}.${secret}`,
      "does not belong in a configuration file; set it in the server's environment",
    );
  }
  const { required, optional } = fields[type];
  checkKeys(where, seal, ['type', ...required, ...optional]);
  if (type === 'shamir') return '';
  const given: Readonly<Record<string, unknown>> = seal;
  const values: Record<string, string | undefined> = {};
  for (const name of required) values[name] = checkLine(`${where}.${name}`, given[name]);
  for (const name of optional) values[name] = optionalLine(`${where}.${name}`, given[name]);
  for (const [one, other] of pairs) {
    if ((values[one] === undefined) !== (values[other] === undefined))
      throw new InvalidInputError(where, `needs both ${one} and ${other}, or neither`);
  }
  for (const name of ['current_key', 'previous_key']) {
    const source = values[name];
    if (source !== undefined && !/^(file|env):\/\/./.test(source))
      throw new InvalidInputError(
        `${where}.${name}`,
        'must say where the key is: "file://PATH" or "env://NAME"',
      );
  }
  // The address must use HTTPS, because the root key travels over this connection.
  if (seal.type === 'transit') checkEndpoint(`${where}.address`, seal.address);
  return block(`seal "${type}"`, { ...values, disabled: disabled ? 'true' : undefined });
}

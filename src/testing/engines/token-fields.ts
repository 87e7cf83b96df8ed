import type { FieldValue } from '../endpoint/fields.ts';
import { type Facts, type FakeFlavor, vaultFlavors } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import type { JsonObject } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';
import { AddressError, parseAddresses } from './parse-addresses.ts';

/** The token settings that roles of all auth methods share. */
export type TokenSettings = {
  readonly token_bound_cidrs: readonly string[];
  readonly token_explicit_max_ttl: number;
  readonly token_max_ttl: number;
  readonly token_no_default_policy: boolean;
  readonly token_num_uses: number;
  readonly token_period: number;
  readonly token_policies: readonly string[];
  readonly token_strictly_bind_ip: boolean;
  readonly token_ttl: number;
  readonly token_type: string;
};

export const tokenFields = {
  alias_metadata: 'kv-pairs',
  token_bound_cidrs: 'comma-strings',
  token_explicit_max_ttl: 'duration',
  token_max_ttl: 'duration',
  token_no_default_policy: 'bool',
  token_num_uses: 'int',
  token_period: 'duration',
  token_policies: 'comma-strings',
  token_strictly_bind_ip: 'bool',
  token_ttl: 'duration',
  token_type: 'string',
} as const;

/** The `fieldsOnly` of an endpoint that has {@link tokenFields}. */
export const tokenFieldsOnly: { readonly alias_metadata: readonly FakeFlavor[] } = {
  alias_metadata: vaultFlavors,
};

export type TokenFieldsInput = {
  readonly [K in keyof typeof tokenFields]?: FieldValue<(typeof tokenFields)[K]>;
};

export const newTokenSettings: TokenSettings = {
  token_bound_cidrs: [],
  token_explicit_max_ttl: 0,
  token_max_ttl: 0,
  token_no_default_policy: false,
  token_num_uses: 0,
  token_period: 0,
  token_policies: [],
  token_strictly_bind_ip: false,
  token_ttl: 0,
  token_type: 'default',
};

/** Parses addresses into the form in which they are read back. Throws an `ErrorResponse`. */
export function addressesOf(texts: readonly string[], where = ''): readonly string[] {
  try {
    return parseAddresses(texts);
  } catch (error) {
    if (!(error instanceof AddressError)) throw error;
    throw errorResponse(where + error.message);
  }
}

/** Applies what was sent to the settings, after the server's checks. Vault has no strict IP binding. */
export function mergeTokenSettings(
  before: TokenSettings,
  input: TokenFieldsInput,
  openbao: boolean,
): TokenSettings {
  const type = input.token_type === '' ? 'default' : input.token_type;
  const merged: TokenSettings = {
    token_bound_cidrs: input.token_bound_cidrs
      ? addressesOf(input.token_bound_cidrs)
      : before.token_bound_cidrs,
    token_explicit_max_ttl: input.token_explicit_max_ttl ?? before.token_explicit_max_ttl,
    token_max_ttl: input.token_max_ttl ?? before.token_max_ttl,
    token_no_default_policy: input.token_no_default_policy ?? before.token_no_default_policy,
    token_num_uses: input.token_num_uses ?? before.token_num_uses,
    token_period: input.token_period ?? before.token_period,
    token_policies: input.token_policies ?? before.token_policies,
    token_strictly_bind_ip: openbao && (input.token_strictly_bind_ip ?? before.token_strictly_bind_ip),
    token_ttl: input.token_ttl ?? before.token_ttl,
    token_type: type ?? before.token_type,
  };
  if (merged.token_strictly_bind_ip && merged.token_bound_cidrs.length > 0) {
    throw errorResponse("'token_strictly_bind_ip' conflicts with 'token_bound_cidrs'; set only one");
  }
  if (!/^(default|service|batch)$/.test(merged.token_type)) {
    throw errorResponse(`invalid 'token_type' value ${goQuote(merged.token_type)}`);
  }
  if (merged.token_num_uses < 0) throw errorResponse("'token_num_uses' cannot be negative");
  if (merged.token_type === 'batch') {
    const cannot = "'token_type' cannot be 'batch' or 'default_batch' when set to generate";
    if (merged.token_period !== 0) throw errorResponse(`${cannot} periodic tokens`);
    if (merged.token_num_uses !== 0) throw errorResponse(`${cannot} tokens with limited use count`);
  }
  if (merged.token_max_ttl > 0 && merged.token_ttl > merged.token_max_ttl) {
    throw errorResponse("'token_ttl' cannot be greater than 'token_max_ttl'");
  }
  return merged;
}

/** The settings, as a read of a role shows them. */
export function tokenSettingsView(settings: TokenSettings, { openbao, vault2 }: Facts): JsonObject {
  const { token_strictly_bind_ip, ...shared } = settings;
  return {
    token_bound_cidrs: shared.token_bound_cidrs,
    token_explicit_max_ttl: shared.token_explicit_max_ttl,
    token_max_ttl: shared.token_max_ttl,
    token_no_default_policy: shared.token_no_default_policy,
    token_num_uses: shared.token_num_uses,
    token_period: shared.token_period,
    token_policies: shared.token_policies,
    token_ttl: shared.token_ttl,
    token_type: shared.token_type,
    ...(vault2 && { alias_metadata: {} }),
    ...(openbao && { token_strictly_bind_ip }),
  };
}

import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { readPublicKey } from '../../engine-parts/read-public-key.ts';
import { algorithms } from '../../engine-parts/verify-jwt.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import type { JwtConfig } from './config-record.ts';
import { checkDiscovery, checkJwks, discoveryProblem } from './key-sources.ts';

export const configFields = {
  bound_issuer: 'string',
  default_role: 'lower-string',
  jwks_ca_pem: 'string',
  jwks_pairs: 'slice',
  jwks_url: 'string',
  jwt_supported_algs: 'comma-strings',
  jwt_validation_pubkeys: 'comma-strings',
  namespace_in_state: 'bool',
  oidc_client_id: 'string',
  oidc_client_secret: 'string',
  oidc_discovery_ca_pem: 'string',
  oidc_discovery_url: 'string',
  oidc_response_mode: 'string',
  oidc_response_types: 'comma-strings',
  override_allowed_server_names: 'comma-strings',
  provider_config: 'map',
  skip_jwks_validation: 'bool',
  unsupported_critical_cert_extensions: 'comma-strings',
} as const;

type ConfigInput = InputOf<typeof configFields>;

/** A snapshot from before 0.5.0 lacks some of the fields. */
export function readConfig(storage: Storage): JwtConfig | undefined {
  const stored = storage.get<JwtConfig>('config');
  return stored && { ...configOf({}, undefined), ...stored };
}

const providers = /^(azure|gsuite|secureauth|ibmisam)$/;

export function writeConfig({ storage, input, core }: Call<ConfigInput>): LogicalResponse | undefined {
  const config = configOf(input, readConfig(storage));
  const warning = checkKeys(config, input, core.facts);
  for (const alg of config.jwt_supported_algs) {
    if (algorithms.includes(alg)) continue;
    throw errorResponse(`invalid jwt_supported_algs: unsupported signing algorithm ${goQuote(alg)}`);
  }
  const { oidc_response_mode: mode, oidc_response_types: types } = config;
  if (!/^(query|form_post)?$/.test(mode)) throw errorResponse(`invalid response_mode: ${goQuote(mode)}`);
  if (!types.every(type => /^(code|id_token)$/.test(type))) {
    throw errorResponse(`invalid response_types [${types.join(' ')}]. 'code' and 'id_token' are allowed`);
  }
  if (types.includes('id_token') && mode !== 'form_post')
    throw errorResponse('query response_mode may not be used with an id_token response_type');
  const provider = input.provider_config?.['provider'];
  if (provider === undefined && Object.keys(input.provider_config ?? {}).length > 0)
    throw errorResponse("invalid provider_config: 'provider' field not found in provider_config");
  checkProvider(provider, core.facts);
  storage.put('config', config);
  return warning === undefined ? undefined : { data: null, warnings: [warning] };
}

/** A write replaces everything but `namespace_in_state`. */
function configOf(input: ConfigInput, before: JwtConfig | undefined): JwtConfig {
  return {
    bound_issuer: input.bound_issuer ?? '',
    default_role: input.default_role ?? '',
    jwks_ca_pem: input.jwks_ca_pem ?? '',
    jwks_pairs: input.jwks_pairs ?? [],
    jwks_url: input.jwks_url ?? '',
    jwt_supported_algs: input.jwt_supported_algs ?? [],
    jwt_validation_pubkeys: input.jwt_validation_pubkeys ?? [],
    namespace_in_state: input.namespace_in_state ?? before?.namespace_in_state ?? true,
    oidc_client_id: input.oidc_client_id ?? '',
    oidc_discovery_ca_pem: input.oidc_discovery_ca_pem ?? '',
    oidc_discovery_url: input.oidc_discovery_url ?? '',
    oidc_response_mode: input.oidc_response_mode ?? '',
    oidc_response_types: input.oidc_response_types ?? [],
    override_allowed_server_names: input.override_allowed_server_names ?? [],
    unsupported_critical_cert_extensions: input.unsupported_critical_cert_extensions ?? [],
    revision: (before?.revision ?? 0) + 1,
  };
}

/** Checks the one source of keys, and ignores the CAs of the others. Returns the warning of `skip_jwks_validation`. */
function checkKeys(config: JwtConfig, input: ConfigInput, facts: Facts): string | undefined {
  const { openbao } = facts;
  const sources = [
    config.jwt_validation_pubkeys.length > 0,
    config.jwks_url !== '',
    config.jwks_pairs.length > 0,
    config.oidc_discovery_url !== '',
    openbao && input.provider_config?.['provider'] === 'kubernetes',
  ];
  if (sources.filter(Boolean).length !== 1) {
    throw errorResponse(
      openbao
        ? "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs', 'oidc_discovery_url', or 'provider_config' must be set"
        : "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set",
    );
  }
  if (Boolean(input.oidc_client_id) !== Boolean(input.oidc_client_secret)) {
    throw errorResponse("both 'oidc_client_id' and 'oidc_client_secret' must be set for OIDC");
  }
  const skip = input.skip_jwks_validation ?? false;
  if (config.oidc_discovery_url !== '') return checkDiscovery(config, facts, skip);
  if (config.oidc_client_id !== '') throw errorResponse("'oidc_discovery_url' must be set for OIDC");
  for (const pem of config.jwt_validation_pubkeys) {
    const key = readPublicKey(pem);
    if (typeof key === 'string') throw errorResponse(`error parsing public key: ${key}`);
  }
  return checkJwks(config, facts, skip);
}

function checkProvider(provider: unknown, { openbao }: Facts): void {
  if (provider === undefined) return;
  if (typeof provider !== 'string' || providers.test(provider) || (openbao && provider === 'kubernetes')) {
    throw new UnsupportedByFake('provider_config of auth/jwt/config');
  }
  throw errorResponse(`invalid provider_config: provider ${goQuote(provider)} not found in custom providers`);
}

export function configResponse(config: JwtConfig, { openbao }: Facts): LogicalResponse {
  const {
    revision: _revision,
    jwks_pairs,
    override_allowed_server_names,
    unsupported_critical_cert_extensions,
    ...shared
  } = config;
  const data = { ...shared, provider_config: {} };
  if (!openbao) return { data: sorted({ ...data, jwks_pairs, unsupported_critical_cert_extensions }) };
  const problem = discoveryProblem(config);
  return {
    data: sorted({ ...data, override_allowed_server_names, status: problem ? 'invalid' : 'valid' }),
    ...(problem && {
      warnings: [`failed to construct JWK validator: keyset configuration error: ${problem}`],
    }),
  };
}

/** Go writes the keys of a map in order. */
function sorted(data: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(data).sort(([a], [b]) => (a < b ? -1 : 1)));
}

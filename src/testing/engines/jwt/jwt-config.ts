import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { certificatesIn } from '../../engine-parts/certificates-in.ts';
import { algorithms, hasTrailingData, readPublicKey, trailingData } from '../../engine-parts/verify-jwt.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { JsonObject } from '../../wire/json.ts';
import { refuse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import { type Problem, rejectFirst } from '../setting-rules.ts';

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

/** How tokens are verified. Keys that would have to be fetched are not supported. */
export type JwtConfig = {
  readonly bound_issuer: string;
  readonly default_role: string;
  readonly jwt_supported_algs: readonly string[];
  readonly jwt_validation_pubkeys: readonly string[];
  readonly namespace_in_state: boolean;
  readonly oidc_client_id?: string | undefined;
  readonly oidc_discovery_ca_pem?: string | undefined;
  readonly oidc_discovery_url?: string | undefined;
  readonly oidc_response_mode: string;
  readonly oidc_response_types: readonly string[];
};

export function readConfig(storage: Storage): JwtConfig | undefined {
  return storage.get<JwtConfig>('config');
}

const providers = /^(azure|gsuite|secureauth|ibmisam|kubernetes)$/;

export function writeConfig({ storage, input, core }: Call<InputOf<typeof configFields>>): undefined {
  const { openbao } = core.facts;
  const pubkeys = input.jwt_validation_pubkeys ?? [];
  const provider = input.provider_config?.['provider'];
  const ways = [
    pubkeys.length > 0,
    Boolean(input.jwks_url),
    (input.jwks_pairs ?? []).length > 0,
    Boolean(input.oidc_discovery_url),
    openbao && pubkeys.length === 0 && provider !== undefined,
  ].filter(Boolean).length;
  if (ways !== 1) {
    throw refuse(
      openbao
        ? "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs', 'oidc_discovery_url', or 'provider_config' must be set"
        : "exactly one of 'jwt_validation_pubkeys', 'jwks_url', 'jwks_pairs' or 'oidc_discovery_url' must be set",
    );
  }
  const { oidc_client_id, oidc_discovery_url, oidc_discovery_ca_pem = '' } = input;
  const forBrowsers = oidc_client_id &&
    oidc_discovery_url && { oidc_client_id, oidc_discovery_url, oidc_discovery_ca_pem };
  if (pubkeys.length === 0 && !forBrowsers)
    throw new UnsupportedByFake('auth/jwt/config with keys that must be fetched');
  if (Boolean(input.oidc_client_id) !== Boolean(input.oidc_client_secret)) {
    throw refuse("both 'oidc_client_id' and 'oidc_client_secret' must be set for OIDC");
  }
  if (oidc_client_id && !forBrowsers) throw refuse("'oidc_discovery_url' must be set for OIDC");
  if (forBrowsers && !input.skip_jwks_validation) rejectFirst(discoveryProblems(input, core.facts));
  for (const pem of pubkeys) {
    if (hasTrailingData(pem)) throw refuse(`error parsing public key: ${trailingData}`);
    readPublicKey(pem);
  }
  const algs = input.jwt_supported_algs ?? [];
  for (const alg of algs) {
    if (algorithms.includes(alg)) continue;
    throw refuse(`invalid jwt_supported_algs: unsupported signing algorithm ${goQuote(alg)}`);
  }
  const mode = input.oidc_response_mode ?? '';
  if (!/^(query|form_post)?$/.test(mode)) throw refuse(`invalid response_mode: ${goQuote(mode)}`);
  const types = input.oidc_response_types ?? [];
  if (!types.every(type => /^(code|id_token)$/.test(type))) {
    throw refuse(`invalid response_types [${types.join(' ')}]. 'code' and 'id_token' are allowed`);
  }
  if (types.includes('id_token') && mode !== 'form_post')
    throw refuse('query response_mode may not be used with an id_token response_type');
  if (provider === undefined && Object.keys(input.provider_config ?? {}).length > 0)
    throw refuse("invalid provider_config: 'provider' field not found in provider_config");
  checkProvider(provider);
  storage.put('config', {
    bound_issuer: input.bound_issuer ?? '',
    default_role: input.default_role ?? '',
    jwt_supported_algs: algs,
    jwt_validation_pubkeys: pubkeys,
    namespace_in_state: input.namespace_in_state ?? readConfig(storage)?.namespace_in_state ?? true,
    ...forBrowsers,
    oidc_response_mode: mode,
    oidc_response_types: types,
  });
  return undefined;
}

/** What a server rejects before it connects to the provider. Only OpenBao 2.7 says why. */
function discoveryProblems(input: InputOf<typeof configFields>, { flavor, openbao }: Facts): Problem[] {
  const { oidc_discovery_url: url = '', oidc_discovery_ca_pem: caPem, jwt_supported_algs = [] } = input;
  const unparsable = urlProblem(url);
  const algorithm = jwt_supported_algs.find(name => !algorithms.includes(name));
  const reason = [
    unparsable && `issuer ${url} is invalid (${unparsable}): invalid issuer`,
    !/^https?:/i.test(url) && `issuer ${url} schema is not http or https: invalid issuer`,
    algorithm !== undefined && `unsupported algorithm ${algorithm}: invalid parameter`,
    caPem && certificatesIn(caPem).length === 0 && 'invalid CA certificate',
  ].find(Boolean);
  const details = `: error creating provider: NewConfig: invalid provider config: Config.Validate: ${reason}`;
  return [
    // A server appends this path itself, so no provider would respond.
    url.includes('/.well-known/') &&
      (openbao
        ? "'oidc_discovery_url' contains '.well-known' component"
        : 'error checking oidc discovery URL'),
    !openbao &&
      input.unsupported_critical_cert_extensions?.some(oid => !/^-?\d+(\.-?\d+)*$/.test(oid)) &&
      'error checking oidc discovery URL',
    reason && `error checking oidc discovery URL${flavor === 'openbao-2.7' ? details : ''}`,
  ];
}

function checkProvider(provider: unknown): void {
  if (provider === undefined) return;
  if (typeof provider !== 'string' || providers.test(provider)) {
    throw new UnsupportedByFake('provider_config of auth/jwt/config');
  }
  throw refuse(`invalid provider_config: provider ${goQuote(provider)} not found in custom providers`);
}

export function configView(config: JwtConfig, openbao: boolean): JsonObject {
  return {
    bound_issuer: config.bound_issuer,
    default_role: config.default_role,
    jwks_ca_pem: '',
    jwks_pairs: openbao ? undefined : [],
    jwks_url: '',
    jwt_supported_algs: config.jwt_supported_algs,
    jwt_validation_pubkeys: config.jwt_validation_pubkeys,
    namespace_in_state: config.namespace_in_state,
    oidc_client_id: config.oidc_client_id ?? '',
    oidc_discovery_ca_pem: config.oidc_discovery_ca_pem ?? '',
    oidc_discovery_url: config.oidc_discovery_url ?? '',
    oidc_response_mode: config.oidc_response_mode,
    oidc_response_types: config.oidc_response_types,
    ...(openbao && { override_allowed_server_names: [] }),
    provider_config: {},
    ...(openbao ? { status: 'valid' } : { unsupported_critical_cert_extensions: [] }),
  };
}

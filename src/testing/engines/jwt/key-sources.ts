import { certificatesIn } from '../../engine-parts/certificates-in.ts';
import { algorithms } from '../../engine-parts/verify-jwt.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import { goPrint } from '../../wire/weak-decode.ts';
import type { JwtConfig } from './config-record.ts';

/** Where a server fetches a JWK Set. */
export interface JwksSource {
  readonly url: string;
  readonly caPem: string;
}

/** The sources of `jwks_url` or `jwks_pairs`. Throws the server's error for a malformed pair. */
export function jwksSources({ jwks_url, jwks_ca_pem, jwks_pairs }: JwtConfig): readonly JwksSource[] {
  return jwks_url === '' ? jwks_pairs.map(readPair) : [{ url: jwks_url, caPem: jwks_ca_pem }];
}

function readPair(pair: Json): JwksSource {
  if (typeof pair !== 'object' || pair === null || Array.isArray(pair)) {
    throw errorResponse(
      'invalid jwks_pairs: jwks_pairs must be provided as a list of json objects with the fields jwks_url and jwks_ca_pem',
    );
  }
  const members = pair as JsonObject;
  const errors: string[] = [];
  const text = (name: string): string => {
    const spelled = name in members ? name : Object.keys(members).find(key => key.toLowerCase() === name);
    const value = members[spelled ?? name] ?? '';
    if (typeof value === 'string' || typeof value === 'number') return String(value);
    const type = Array.isArray(value) ? '[]interface {}' : typeof value === 'boolean' ? 'bool' : goMap;
    errors.push(
      `* '${name}' expected type 'string', got unconvertible type '${type}', value: '${goPrint(value)}'`,
    );
    return '';
  };
  const source = { caPem: text('jwks_ca_pem'), url: text('jwks_url') };
  if (errors.length === 0) return source;
  throw errorResponse(`invalid jwks_pairs: ${errors.length} error(s) decoding:\n\n${errors.join('\n')}`);
}

const goMap = 'map[string]interface {}';

/** Rejects the sources that no provider could serve. With `skip`, a bad URL gives the warning that is returned. */
export function checkJwks(config: JwtConfig, { openbao }: Facts, skip: boolean): string | undefined {
  if (config.jwks_pairs.length > 0 && config.jwks_ca_pem !== '')
    throw errorResponse("CA PEMs must be provided as part of the 'jwks_pairs' when using multiple JWKS URLs");
  if (config.jwks_pairs.length > 0 && config.bound_issuer !== '')
    throw errorResponse("Bound issuer is not supported for use with 'jwks_pairs'");
  for (const { url, caPem } of jwksSources(config)) {
    if (url === '' || isBadCa(caPem)) throw errorResponse('error checking jwks_ca_pem');
    if (requestProblem(url) === undefined) continue;
    if (skip) return 'error checking jwks URL';
    throw errorResponse(openbao ? 'error checking jwks URL' : `error checking jwks URL ${url}`);
  }
  return undefined;
}

/** The same for `oidc_discovery_url`. Only OpenBao 2.7 includes the cause in its error. */
export function checkDiscovery(config: JwtConfig, facts: Facts, skip: boolean): string | undefined {
  const url = config.oidc_discovery_url;
  const failed = 'error checking oidc discovery URL';
  if (facts.openbao && url.includes('.well-known/openid-configuration'))
    throw errorResponse("'oidc_discovery_url' contains '.well-known' component");
  const reason = config.oidc_client_id === '' ? discoveryProblem(config) : clientProblem(config);
  // A server appends a path below `.well-known` itself, so no provider would respond.
  if (reason === undefined && !url.includes('/.well-known/')) return undefined;
  if (skip) return failed;
  throw errorResponse(reason && facts.flavor === 'openbao-2.7' ? `${failed}: ${reason}` : failed);
}

/** Why a server could not request the discovery document, whatever the provider does. */
export function discoveryProblem(config: JwtConfig): string | undefined {
  if (config.oidc_discovery_url === '') return undefined;
  if (isBadCa(config.oidc_discovery_ca_pem)) return 'could not parse CA PEM value successfully';
  return requestProblem(documentUrl(config));
}

function documentUrl({ oidc_discovery_url }: JwtConfig): string {
  return `${oidc_discovery_url.replace(/\/$/, '')}/.well-known/openid-configuration`;
}

/** With a client ID, a server validates the settings of the browser login first. */
function clientProblem(config: JwtConfig): string | undefined {
  const { oidc_discovery_url: url, unsupported_critical_cert_extensions: extensions } = config;
  if (extensions.some(oid => !/^-?\d+(\.-?\d+)*$/.test(oid))) return 'error creating provider';
  const unparsable = urlProblem(url);
  const algorithm = config.jwt_supported_algs.find(name => !algorithms.includes(name));
  const invalid = [
    unparsable && `issuer ${url} is invalid (${unparsable}): invalid issuer`,
    !/^https?:/i.test(url) && `issuer ${url} schema is not http or https: invalid issuer`,
    algorithm !== undefined && `unsupported algorithm ${algorithm}: invalid parameter`,
    // With extensions to ignore, Vault falls back on the system's CAs.
    extensions.length === 0 && isBadCa(config.oidc_discovery_ca_pem) && 'invalid CA certificate',
  ].find(Boolean);
  if (invalid)
    return `error creating provider: NewConfig: invalid provider config: Config.Validate: ${invalid}`;
  const failed = requestProblem(documentUrl(config));
  return (
    failed && `error creating provider with given values: NewProvider: unable to create provider: ${failed}`
  );
}

/** The error of Go's HTTP client for a URL that it cannot connect to. */
export function requestProblem(url: string): string | undefined {
  const unparsable = urlProblem(url);
  if (unparsable) return unparsable;
  const [, scheme = '', host = ''] = /^(?:([a-z][a-z\d+.-]*):)?(?:\/\/([^/?#]*))?/i.exec(url) ?? [];
  const [, port] = /:(\d+)$/.exec(host) ?? [];
  const reason = [
    !/^https?$/i.test(scheme) && `unsupported protocol scheme ${goQuote(scheme.toLowerCase())}`,
    host === '' && 'http: no Host in request URL',
    Number(port) > 65_535 && `dial tcp: address ${port}: invalid port`,
  ].find(Boolean);
  return reason ? `Get ${goQuote(url)}: ${reason}` : undefined;
}

/** One certificate that can be read is enough. */
function isBadCa(pem: string): boolean {
  return pem !== '' && certificatesIn(pem).length === 0;
}

import type { VaultClientOptions } from '../../client.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { parseJson } from '../../core/json.ts';
import { strayProblem } from '../../core/stray-characters.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { ownTransport } from '../../http/own-transport.ts';
import { parseAddress } from '../../http/request/build-url.ts';
import { checkHeaders, hasHeader, mergeHeaders } from '../../http/request/headers.ts';
import type { Transport } from '../../http/transport.ts';
import { openNodeTransport } from '../transport/node-transport.ts';
import { parseProxy } from '../transport/proxy.ts';
import type { OpenTransport } from '../transport/tls-reloaders.ts';
import { basicAuthorization } from '../transport/userinfo.ts';
import type { ServerAddress } from './address-from-env.ts';
import { type Environment, readSetting, type Setting } from './environment.ts';
import { type FromEnvOptions, givenTls } from './given-options.ts';
import { proxyFromEnv } from './proxy-from-env.ts';
import { systemCasOption, withSystemTrust } from './system-trust.ts';
import { reloadableTls } from './tls-files.ts';

/**
 * Returns the options that decide how a client connects. TLS settings alone stay a client option, and any other
 * setting requires a transport.
 */
export function connectionFromEnv(
  environment: Environment,
  address: ServerAddress,
  options: FromEnvOptions,
): Pick<VaultClientOptions, 'tls' | 'transport'> {
  const { nodes = [], fetch, transport, maxSockets } = options;
  const given = givenTls(options.tls);
  const headers = headersOf(readSetting(environment, 'HEADERS'));
  const own = ownTransport({ fetch, transport, tls: given });
  // An option wins over `HEADERS`, which in turn wins over the password of `ADDR`.
  const userinfo =
    options.address === undefined && hasHeader(headers, 'Authorization') ? undefined : address.userinfo;
  const complete = (bare: Transport): Transport =>
    withGatewayHeaders(bare, { ...address, userinfo }, headers);
  if (own) {
    warnOfUnusedVariables(environment, fetch ? 'fetch' : 'transport');
    return { transport: complete(own) };
  }

  if (!Array.isArray(nodes)) throw new InvalidInputError('nodes', 'must be a list of addresses');
  const origins = [address.origin, ...nodes.map((node, index) => parseAddress(node, `nodes[${index}]`))];
  const secure = origins.find(origin => origin.startsWith('https:'));
  const tls = reloadableTls(environment, secure ?? address.origin, given);
  const proxyOf = proxyFromEnv(environment);
  const proxies = origins.flatMap(origin => (origin.startsWith('unix:') ? [] : (proxyOf(origin) ?? [])));
  for (const { value, variable } of proxies) parseProxy(value, variable);
  const trust = secure && tls?.ca === undefined && systemCasOption(environment);
  if ((proxies[0] ?? headers ?? userinfo ?? maxSockets) === undefined)
    return { ...(tls && { tls }), ...trust };
  const open: OpenTransport = tls =>
    openNodeTransport({ tls, maxSockets, proxy: origin => proxyOf(origin)?.value });
  return {
    transport: complete(withSystemTrust(open, environment)(tls)),
    ...trust,
  };
}

/** A wrapper that only logs would otherwise change in silence whom the client trusts, or how it connects. */
function warnOfUnusedVariables(environment: Environment, option: string): void {
  for (const name of ['CACERT', 'CACERT_BYTES', 'CAPATH', 'PROXY_ADDR', 'HTTP_PROXY']) {
    const variable = readSetting(environment, name)?.variable;
    if (variable !== undefined)
      warnOnce(
        variable,
        `fromEnv: ${variable} has no effect with "${option}", which must apply that setting itself`,
      );
  }
}

/** Adds the headers of the environment to every request, and the address's password to those for that address. */
function withGatewayHeaders(
  bare: Transport,
  { origin, userinfo }: ServerAddress,
  headers: Readonly<Record<string, string>> | undefined,
): Transport {
  const transport = headers === undefined ? bare : withHeaders(bare, headers);
  if (userinfo === undefined) return transport;
  const withBasic = mergeHeaders(headers, { Authorization: basicAuthorization(userinfo) });
  // A gateway may echo the credentials after it has decoded them.
  const authenticated = withHeaders(bare, withBasic, { ...withBasic, ...userinfo });
  return request =>
    request.origin === origin && !hasHeader(request.headers, 'Authorization')
      ? authenticated(request)
      : transport(request);
}

function withHeaders(
  transport: Transport,
  headers: Readonly<Record<string, string>>,
  secrets: Readonly<Record<string, string>> = headers,
): Transport {
  return async request => {
    const response = await transport({ ...request, headers: mergeHeaders(headers, request.headers) });
    return Object.assign(response, { addedHeaders: secrets });
  };
}

function headersOf(setting: Setting | undefined): Readonly<Record<string, string>> | undefined {
  if (setting === undefined) return undefined;
  let headers: unknown;
  try {
    headers = parseJson(setting.value);
  } catch {
    // The error is reported below, because a SyntaxError would quote the value.
  }
  if (typeof headers !== 'object' || headers === null || Array.isArray(headers)) {
    // JSON may contain white space and line breaks.
    const stray = strayProblem(setting.value.replaceAll(/[ \t\r\n]/g, ''));
    throw new InvalidInputError(
      setting.variable,
      stray ?? 'must be a JSON object with a string for each header',
    );
  }
  try {
    checkHeaders(headers as Record<string, string>);
  } catch (error) {
    throw new InvalidInputError(setting.variable, (error as Error).message);
  }
  return headers as Record<string, string>;
}

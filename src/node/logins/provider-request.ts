import { CredentialsError } from '../../auth/credentials-error.ts';
import { InvalidInputError, VaultError } from '../../core/errors.ts';
import { abortedError } from '../../core/on-abort.ts';
import { adviceOfTransport, isTlsFailure, transportErrorCode } from '../../http/transport.ts';
import { ProviderUnavailable } from '../../session/methods/provider-unavailable.ts';
import type { Environment, Setting } from '../environment/environment.ts';
import { providerProxyFromEnv, vaultProxy } from '../environment/proxy-from-env.ts';
import { parseProxy } from '../transport/proxy.ts';
import { socketTransport } from '../transport/socket-transport.ts';
import { bodyOf, type Route, withFallback } from './with-fallback.ts';

export interface ProviderRequest {
  readonly url: string;
  readonly method?: 'PUT';
  readonly headers?: Readonly<Record<string, string>>;
  /** A form body, which makes the request a POST. */
  readonly form?: Readonly<Record<string, string>>;
  /** A JSON body, which makes the request a POST. */
  readonly json?: object;
  /**
   * The statuses and error codes that this provider documents as retryable, in addition to 408, 429 and 5xx.
   */
  readonly transient?: readonly (number | string)[];
  /** The advice to include in the error if the provider rejects the request. */
  readonly advice?: string;
  /** The advice to include in the error if the provider does not respond. */
  readonly ifUnreachable?: string;
  /** The proxy settings, for a public service. Requests to a metadata service never use a proxy. */
  readonly proxies?: Environment;
  /** Throws unless a body is the provider's, because a proxy's block page can have the status 200. */
  readonly check?: (where: string, text: string) => unknown;
  readonly signal: AbortSignal;
}

/** Validates an address, and returns it without a trailing slash. */
export function providerAddress(where: string, address: string): string {
  if (/^https?:\/\/[^@/]+(?:\/|$)/.test(address) && URL.canParse(address)) return address.replace(/\/$/, '');
  throw new InvalidInputError(
    where,
    'must be an address that starts with http:// or https://, without a password',
  );
}

/**
 * Sends one request to a metadata service or an identity provider, without retries or redirects. An error
 * shows only the status and the error code of the response, because the rest may contain a token.
 *
 * @param label - The prefix for error messages, such as `aws: the metadata service`.
 */
export async function requestProvider(label: string, request: ProviderRequest): Promise<string> {
  const { url, proxies } = request;
  providerAddress(label, url);
  const proxy = proxies && providerProxyFromEnv(proxies)(new URL(url).origin);
  const own = proxies && vaultProxy(proxies);
  const through =
    (setting: Setting | undefined): Route =>
    signal =>
      requestThrough(label, { ...request, signal }, setting);
  if (own === undefined || own.value === proxy?.value) return bodyOf(await through(proxy)(request.signal));
  // Vault's proxy may be the job's only way out, whatever the general variables say.
  return await withFallback(through(proxy), through(own), request.signal);
}

async function requestThrough(
  label: string,
  request: ProviderRequest,
  setting: Setting | undefined,
): Promise<string | VaultError> {
  const content = contentOf(request);
  const { method = content ? 'POST' : 'GET', proxies, signal } = request;
  const { origin, pathname, search } = new URL(request.url);
  const finished = new AbortController();
  const proxy = setting && parseProxy(setting.value, setting.variable, finished.signal);
  const via = proxy ? ` through the proxy ${proxy.name} of ${setting?.variable}` : '';
  const where = `${label} at ${origin}${via}`;
  const transport = socketTransport({ proxyOf: () => proxy });
  // Outside a cloud, a metadata service never responds. Its timeout is short so that `firstOf` still has time
  // for its next method.
  const timeoutMs = proxies ? 8000 : 4000;
  let status: number;
  let text: string;
  try {
    const response = await transport({
      method,
      origin,
      path: pathname + search,
      headers: { ...request.headers, ...(content && { 'content-type': content.type }) },
      body: content?.text,
      signal,
      timeoutMs,
      totalTimeoutMs: timeoutMs,
      maxTextBytes: 1 << 20,
    });
    status = response.status;
    text = await response.text();
  } catch (error) {
    if (signal.aborted) throw abortedError(signal, label);
    throw networkError(where, error, request);
  } finally {
    // A tunnel that hangs would keep the process alive.
    finished.abort();
  }
  if (status !== 200) return responseError(where, status, text, request);
  try {
    request.check?.(proxy ? where : label, text);
    return text;
  } catch (error) {
    return error as VaultError;
  }
}

function contentOf({ form, json }: ProviderRequest): { type: string; text: string } | undefined {
  if (form) return { type: 'application/x-www-form-urlencoded', text: new URLSearchParams(form).toString() };
  return json && { type: 'application/json', text: JSON.stringify(json) };
}

function networkError(label: string, error: unknown, request: ProviderRequest): VaultError {
  const { ifUnreachable = 'does this process run in that cloud?' } = request;
  const why = transportErrorCode(error) ?? 'no connection';
  // The transport's advice on TLS names options that apply only to Vault.
  const advice = isTlsFailure(error)
    ? 'if its CA is a private one, name it in NODE_EXTRA_CA_CERTS'
    : (adviceOfTransport(error) ?? ifUnreachable);
  const message = `${label} is unreachable (${why}); ${advice}`;
  // Retrying does not help with an unknown host name or an untrusted certificate.
  if (why === 'ENOTFOUND' || isTlsFailure(error)) return new CredentialsError(message);
  return new ProviderUnavailable('NETWORK', message);
}

function responseError(label: string, status: number, text: string, request: ProviderRequest): VaultError {
  const { transient = [], advice = 'check the identity that is assigned to this workload' } = request;
  const name = /(?:<Code>|"(?:error|status)": ?")([A-Za-z_]{1,40})[<"]/.exec(text)?.[1];
  const code = /\bAADSTS\d+/.exec(text)?.[0] ?? name;
  const message = `${label} responded with ${status}${code ? ` ${code}` : ''}`;
  if (status === 429 || status >= 500) return new VaultError('SERVER_ERROR', message, { retryable: true });
  if (status === 408 || transient.some(each => each === status || each === name)) {
    return new ProviderUnavailable('SERVER_ERROR', `${message}; if this lasts, ${advice}`);
  }
  return new CredentialsError(`${message}; ${advice}`);
}

/** Parses a JSON object, and checks that the named properties are strings. Errors never quote the text. */
export function parseStringFields<Name extends string>(
  label: string,
  text: string,
  names: readonly Name[],
): Readonly<Record<Name, string>> {
  let found: Record<string, unknown> | null = null;
  try {
    found = JSON.parse(text) as Record<string, unknown> | null;
  } catch {
    // Invalid JSON is reported below, without quoting it.
  }
  const missing = names.find(name => typeof found?.[name] !== 'string');
  if (missing !== undefined) throw new CredentialsError(`${label}: expected JSON with "${missing}"`);
  return found as Record<Name, string>;
}

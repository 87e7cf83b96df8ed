import { isKeyShare } from '../../core/key-material.ts';
import { propertiesOf } from '../../core/properties-of.ts';

/** The parts of a request that an error may name. */
export interface RequestName {
  readonly route: string;
  readonly params?: Readonly<Record<string, unknown>> | undefined;
  readonly query?: object | undefined;
}

/** The attempt that an error is about. */
export interface Exchange extends RequestName {
  readonly node: string;
  readonly attempts: number;
  /** Whether the request changes nothing on the server. Default: true for `GET` and `HEAD`. */
  readonly isRead?: boolean | undefined;
  /** Whose `timeoutMs` limits the attempt. A procedure has one too, which does not. */
  readonly timeoutOf?: 'the client' | 'this request' | undefined;
}

const credentialParameter = /token|secret_?id|password|accessor|nonce|lease_?id|^(?:code|otp)$/i;

/** Below these endpoints, the last segment is a token, an accessor or a lease id. */
const credentialEndpoint =
  /auth\/token\/(?:lookup|renew|revoke)[\w-]{0,9}\/|sys\/(?:leases\/|wrapping\/)?(?:lookup|renew|revoke|unwrap|rewrap)\//;

/** Below these endpoints of an auth method, the last segment is a secret ID or a nonce. */
const credentialOfLogin = /\/(?:secret-id[\w-]{0,9}|verify|map\/user-id)\//;

/** Matches Vault tokens, OpenBao tokens and JWTs anywhere in a text. */
const tokenFormat = /(?<![^\W_]|\.)(?:hv[sbr]\.|[sbr]\.[\w-]{24}|eyJ[\w-]{1,2000}\.)[\w.-]*/g;

/** Replaces the credentials in a path, or in a message that quotes one. */
export function hideCredentials(text: string): string {
  return text.replace(/[^\s"]+/g, hideInPath).replace(tokenFormat, '[not shown]');
}

function hideInPath(path: string): string {
  // Users paste paths with their query, which can hold a one-time code.
  const query = path.indexOf('?');
  if (query >= 0 && path.includes('=', query)) return `${hideInPath(path.slice(0, query))}?[not shown]`;
  const parent = path.slice(0, path.lastIndexOf('/') + 1);
  const last = path.slice(parent.length);
  if (/^(?:lookup|destroy|)$|[{[]/.test(last)) return path;
  const isCredential =
    credentialEndpoint.test(parent) ||
    (parent.includes('auth/') && credentialOfLogin.test(parent)) ||
    // A lease prefix can be a complete lease id.
    (/revoke-(?:prefix|force)\//.test(parent) && last.length >= 24);
  return isCredential ? `${parent}[not shown]` : path;
}

function withoutSlashes(path: string): string {
  return path.replace(/^\/|\/$/g, '');
}

function isCredentialParameter(name: string, value: unknown): boolean {
  return credentialParameter.test(name) || (typeof value === 'string' && isKeyShare(value));
}

/** Returns the values of the parameters whose names or formats say that they are credentials. */
export function credentialParameters({ params = {} }: RequestName): readonly unknown[] {
  return Object.entries(params).flatMap(([name, value]) =>
    isCredentialParameter(name, value) ? [typeof value === 'string' ? withoutSlashes(value) : value] : [],
  );
}

/**
 * Returns the operation and the real path, for example `GET /secret/data/app`. The query is left out,
 * because it can hold a one-time code.
 */
export function describeRequest({ route, params, query }: RequestName): string {
  const isList = /^(?:true|1)$/i.test(String(propertiesOf(query).list));
  const filled = (isList ? route.replace(/^GET/, 'LIST') : route)
    .replace(' /v1/', ' /')
    .replace(/\{\+?(\w+)\}/g, (placeholder, name: string) => {
      const value = params?.[name];
      if (isCredentialParameter(name, value)) return '[not shown]';
      return typeof value === 'string' ? withoutSlashes(value) : placeholder;
    });
  return hideCredentials(filled);
}

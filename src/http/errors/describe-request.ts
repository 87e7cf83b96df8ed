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
}

const credentialParameter = /token|secret_?id|password|accessor|nonce|lease_?id|^(?:code|otp)$/i;

/** Endpoints whose last segment is a token, an accessor, a lease id, a secret ID or a nonce. */
const credentialEndpoint =
  /((?:auth\/token\/(?:lookup|renew|revoke)[\w-]*|sys\/(?:leases\/|wrapping\/)?(?:lookup|renew|revoke|unwrap|rewrap)|auth\/\S+\/(?:secret-id[\w-]*|verify|map\/user-id))\/(?:[^\s"]*\/)?)(?!(?:lookup|destroy)(?![^\s"]))[^\s"/{}]+(?![^\s"])/g;

/** A prefix of leases can be a whole lease id. */
const leaseAsPrefix = /(revoke-(?:prefix|force)\/[^\s"]*\/)[\w.-]{24,}(?![^\s"])/g;

/** Tokens of Vault and OpenBao, and JWTs, wherever they stand. */
const tokenFormat = /(?<![^\W_]|\.)(?:hv[sbr]\.|[sbr]\.[\w-]{24}|eyJ[\w-]+\.)[\w.-]*/g;

/** Replaces the credentials in a path, or in a message that quotes one. */
export function hideCredentials(text: string): string {
  return text
    .replace(credentialEndpoint, '$1[not shown]')
    .replace(leaseAsPrefix, '$1[not shown]')
    .replace(tokenFormat, '[not shown]');
}

/** Returns the values of the parameters whose names say that they are credentials. */
export function credentialParameters({ params = {} }: RequestName): readonly unknown[] {
  return Object.entries(params).flatMap(([name, value]) => (credentialParameter.test(name) ? [value] : []));
}

/**
 * Returns the operation and the real path, for example `GET /secret/data/app`. The query is left out,
 * because it can hold a one-time code.
 */
export function describeRequest({ route, params, query }: RequestName): string {
  const isList = /^(?:true|1)$/i.test(String(Object(query).list));
  const filled = (isList ? route.replace(/^GET/, 'LIST') : route)
    .replace(' /v1/', ' /')
    .replace(/\{\+?(\w+)\}/g, (placeholder, name: string) => {
      const value = params?.[name];
      if (credentialParameter.test(name)) return '[not shown]';
      return typeof value === 'string' ? value.replace(/^\/|\/$/g, '') : placeholder;
    });
  return hideCredentials(filled);
}

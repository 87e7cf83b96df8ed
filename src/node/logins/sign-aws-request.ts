import { reveal } from '../../core/secret.ts';
import { warnIfPlaceholder } from '../../http/request/placeholder.ts';
import type { AwsCredentials } from './aws-options.ts';

export interface AwsRequest {
  readonly region: string;
  readonly service: string;
  /** The headers, with lower-case names and including `host`. All of them are signed. */
  readonly headers: Readonly<Record<string, string>>;
  /** Default `POST`. */
  readonly method?: string;
  /** The path as {@link awsPath} encodes it. Default `/`. */
  readonly path?: string;
  /** The query as {@link awsQuery} encodes it. */
  readonly query?: string;
  /** The body to hash. S3 requests pass the header `x-amz-content-sha256` instead. */
  readonly body?: string;
  readonly nowMs: number;
}

/** Signs a request with AWS Signature Version 4, and returns all its headers. */
export function signAwsRequest(request: AwsRequest, credentials: AwsCredentials): Record<string, string> {
  const { createHash, createHmac } = process.getBuiltinModule('node:crypto');
  const hash = (text: string): string => createHash('sha256').update(text).digest('hex');
  const { accessKeyId, secretAccessKey, sessionToken } = credentials;
  const time = new Date(request.nowMs).toISOString().replace(/[-:]|\.\d+/g, '');
  const headers = {
    ...request.headers,
    'x-amz-date': time,
    ...(sessionToken && { 'x-amz-security-token': reveal(sessionToken) }),
  };
  const sorted = Object.entries(headers).sort(([a], [b]) => (a < b ? -1 : 1));
  const names = sorted.map(([name]) => name).join(';');
  const lines = sorted.map(([name, value]) => `${name}:${value.trim().replace(/ +/g, ' ')}`);
  const { method = 'POST', path = '/', query = '', body = '' } = request;
  const payload = request.headers['x-amz-content-sha256'] ?? hash(body);
  const canonical = [method, path, query, ...lines, '', names, payload].join('\n');
  const scope = [time.slice(0, 8), request.region, request.service, 'aws4_request'];
  const signed = ['AWS4-HMAC-SHA256', time, scope.join('/'), hash(canonical)].join('\n');
  warnIfPlaceholder('secretAccessKey', secretAccessKey);
  warnIfPlaceholder('sessionToken', sessionToken);
  let key: Buffer = Buffer.from(`AWS4${reveal(secretAccessKey)}`);
  for (const part of scope) key = createHmac('sha256', key).update(part).digest();
  const signature = createHmac('sha256', key).update(signed).digest('hex');
  const authorization = `AWS4-HMAC-SHA256 Credential=${accessKeyId}/${scope.join('/')}, SignedHeaders=${names}, Signature=${signature}`;
  return { ...headers, authorization };
}

/** Encodes a path as it is signed and sent. */
export function awsPath(path: string): string {
  return path.split('/').map(encode).join('/');
}

/** Encodes and sorts a query as it is signed and sent. */
export function awsQuery(query: Readonly<Record<string, string | undefined>>): string {
  return Object.entries(query)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, value]) => (value === undefined ? [] : `${encode(name)}=${encode(value)}`))
    .join('&');
}

function encode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()*]/g,
    character => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

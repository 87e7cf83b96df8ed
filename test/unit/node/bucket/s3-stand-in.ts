import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Clock, systemClock } from '../../../../src/core/clock.ts';
import type { TransportRequest, TransportResponse } from '../../../../src/http/transport.ts';
import type { BackupBucketOptions } from '../../../../src/node/bucket/bucket-options.ts';
import { element } from '../../../../src/node/bucket/xml.ts';
import { signAwsRequest } from '../../../../src/node/logins/sign-aws-request.ts';
import type { S3Server } from '../../../servers/start-s3.ts';
import { errorResponse, type Ignored, type S3Response, StandInBucket } from './stand-in-bucket.ts';

const credentials = { accessKeyId: 'testaccess', secretAccessKey: 'testsecret123' };
const region = 'us-east-1';

/**
 * The subset of S3 that `backupBucket` uses, without sockets and timers: `backupBucket(new
 * S3StandIn().createBucket())`. It passes the same suite as the real servers.
 */
export class S3StandIn {
  readonly #buckets = new Map<string, StandInBucket>();
  readonly #clock: Clock;
  readonly #ignores: Ignored | undefined;

  constructor({ clock = systemClock, ignores }: { readonly clock?: Clock; readonly ignores?: Ignored } = {}) {
    this.#clock = clock;
    this.#ignores = ignores;
  }

  /** Creates an empty bucket, and returns the options for `backupBucket`. */
  createBucket({ objectLock = false }: { readonly objectLock?: boolean } = {}): BackupBucketOptions {
    const bucket = `bucket-${this.#buckets.size + 1}`;
    this.#buckets.set(bucket, new StandInBucket(objectLock, () => this.#clock.nowMs(), this.#ignores));
    return {
      bucket,
      endpoint: 'http://s3.invalid',
      region,
      credentials,
      environment: {},
      clock: this.#clock,
      transport: async request => responseOf(await this.#handle(request)),
    };
  }

  /** Serves on a port of loopback, for other processes. */
  async listen(): Promise<S3Server> {
    const server = createServer((incoming, outgoing) => {
      const { method = '', url: path = '' } = incoming;
      this.#handle({
        method,
        path,
        origin: '',
        headers: incoming.headers as Record<string, string>,
        body: incoming,
      }).then(
        ({ status = 200, headers, body }) => outgoing.writeHead(status, headers).end(body),
        () => outgoing.destroy(),
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    return {
      createBucket: async options => ({
        ...this.createBucket(options),
        endpoint,
        transport: undefined,
        clock: undefined,
      }),
      [Symbol.asyncDispose]: async () => server.close().closeAllConnections(),
    };
  }

  async #handle(request: TransportRequest): Promise<S3Response> {
    const { method, headers } = request;
    const body = await bytesOf(request.body);
    const [path = '', search] = request.path.split('?');
    const [, bucket = '', ...key] = path.split('/').map(decodeURIComponent);
    const query = Object.fromEntries(new URLSearchParams(search));
    const response =
      this.#validate(request, body) ??
      this.#buckets.get(bucket)?.answer({ method, key: key.join('/'), query, headers, body }) ??
      errorResponse(404, 'NoSuchBucket');
    const date = new Date(this.#clock.nowMs()).toUTCString();
    return { ...response, headers: { ...response.headers, date }, ...(method === 'HEAD' && { body: '' }) };
  }

  /** Checks the signature with the package's own signer, so only real servers can show that the signer is correct. */
  #validate({ method, path: target, headers }: TransportRequest, body: Buffer): S3Response | undefined {
    const { authorization = '', 'x-amz-date': date = '', 'content-md5': md5 } = headers;
    const [, id, signedRegion, names = ''] =
      /=(.*?)\/\d+\/(.*?)\/.*SignedHeaders=(.*?),/.exec(authorization) ?? [];
    if (id !== credentials.accessKeyId) return errorResponse(403, 'InvalidAccessKeyId');
    if (signedRegion !== region)
      return errorResponse(400, 'AuthorizationHeaderMalformed', element('Region', region));
    const nowMs = Date.parse(date.replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'));
    if (Math.abs(nowMs - this.#clock.nowMs()) > 900_000) return errorResponse(403, 'RequestTimeTooSkewed');
    const [path = '', query = ''] = target.split('?');
    const signed = Object.fromEntries(names.split(';').map(name => [name, headers[name] ?? '']));
    const expected = signAwsRequest(
      { region, service: 's3', method, path, query, headers: signed, nowMs },
      credentials,
    );
    if (expected['authorization'] !== authorization) return errorResponse(403, 'SignatureDoesNotMatch');
    return md5 && md5 !== createHash('md5').update(body).digest('base64')
      ? errorResponse(400, 'BadDigest')
      : undefined;
  }
}

/** Returns a copy of all bytes of a body. */
export async function bytesOf(body: TransportRequest['body'] = ''): Promise<Buffer> {
  if (typeof body === 'string' || body instanceof Uint8Array) return Buffer.from(body);
  const pieces: Uint8Array[] = [];
  for await (const piece of body) pieces.push(piece);
  return Buffer.concat(pieces);
}

export function responseOf({ status = 200, headers = {}, body = '' }: S3Response): TransportResponse {
  return {
    status,
    header: name => headers[name],
    text: async () => body.toString(),
    stream: () =>
      new ReadableStream({
        start(controller) {
          controller.enqueue(Buffer.from(body));
          controller.close();
        },
      }),
  };
}

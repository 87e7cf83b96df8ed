import { element, elementsOf, textOf } from '../../../../src/node/bucket/xml.ts';

type Headers = Readonly<Record<string, string>>;

export interface S3Request {
  readonly method: string;
  readonly key: string;
  readonly query: Readonly<Record<string, string>>;
  readonly headers: Headers;
  readonly body: Buffer;
}

export interface S3Response {
  readonly status?: number;
  readonly headers?: Headers;
  readonly body?: string | Buffer;
}

/** A feature that a nonconforming server accepts but ignores. */
export type Ignored = 'conditions' | 'conditions of uploads' | 'locks' | 'encryption';

interface Entry {
  readonly key: string;
  readonly id: string;
  readonly headers: Headers;
}

/** Without a body it is a delete marker. */
type Version = Entry & { readonly body?: Buffer };
type Upload = Entry & {
  readonly at: string;
  readonly parts: Map<string, { body: Buffer; at: string; etag: string }>;
};

/** Small, so that ordinary tests meet a second page. */
export const standInPageSize = 5;

export function errorResponse(status: number, code: string, more = ''): S3Response {
  return { status, body: `<Error>${element('Code', code)}${more}</Error>` };
}

/** The objects, versions and uploads of one bucket. */
export class StandInBucket {
  /** The newest first. */
  #versions: Version[] = [];
  readonly #uploads = new Map<string, Upload>();
  readonly #objectLock: boolean;
  readonly #nowMs: () => number;
  readonly #ignores: Ignored | undefined;
  #ids = 0;

  constructor(objectLock: boolean, nowMs: () => number, ignores: Ignored | undefined) {
    this.#objectLock = objectLock;
    this.#nowMs = nowMs;
    this.#ignores = ignores;
  }

  answer(request: S3Request): S3Response {
    const { method, key, query, headers, body } = request;
    if (key === '') return this.#list(query);
    if (headers['x-amz-object-lock-mode'] && !this.#objectLock) return errorResponse(400, 'InvalidRequest');
    if ('uploadId' in query) return this.#inUpload(request);
    if ('uploads' in query) {
      const upload = { ...this.#entry(request), at: this.#now(), parts: new Map() };
      this.#uploads.set(upload.id, upload);
      return { body: element('UploadId', upload.id) };
    }
    if (method === 'DELETE') return this.#delete(request);
    if (method !== 'PUT') return this.#get(request);
    if (this.#isTaken(request)) return errorResponse(412, 'PreconditionFailed');
    this.#store({ ...this.#entry(request), body });
    return {};
  }

  #list(query: S3Request['query']): S3Response {
    if ('object-lock' in query)
      return this.#objectLock
        ? { body: element('ObjectLockEnabled', 'Enabled') }
        : errorResponse(404, 'ObjectLockConfigurationNotFoundError');
    if ('uploads' in query)
      return page(
        [...this.#uploads.values()],
        query['upload-id-marker'],
        ['ListMultipartUploadsResult', 'NextUploadIdMarker'],
        ({ id, at }) => ['Upload', element('UploadId', id) + element('Initiated', at)],
      );
    const versions = this.#versions.filter(({ key }) => key.startsWith(query['prefix'] ?? ''));
    if ('versions' in query)
      return page(
        versions,
        query['version-id-marker'],
        ['ListVersionsResult', 'NextVersionIdMarker'],
        ({ key, id, body }) => [
          body ? 'Version' : 'DeleteMarker',
          element('VersionId', id) + element('IsLatest', String(this.#find(key)?.id === id)),
        ],
      );
    const current = versions.filter(version => version.body && this.#find(version.key) === version);
    return page(current, query['continuation-token'], ['ListBucketResult', 'NextContinuationToken'], () => [
      'Contents',
      '',
    ]);
  }

  #get({ key, query, headers }: S3Request): S3Response {
    const found = this.#find(key, query['versionId']);
    if (found?.body === undefined) return errorResponse(404, 'NoSuchKey');
    const own = { ...found.headers, etag: `"${found.id}"`, 'x-amz-version-id': found.id };
    if (headers['range'] === undefined) return { headers: own, body: found.body };
    const from = Number(/\d+/.exec(headers['range']));
    const range = `bytes ${from}-${found.body.length - 1}/${found.body.length}`;
    return { status: 206, headers: { ...own, 'content-range': range }, body: found.body.subarray(from) };
  }

  #delete(request: S3Request): S3Response {
    const { versionId } = request.query;
    const found = this.#find(request.key, versionId);
    const isLocked =
      Date.parse(found?.headers['x-amz-object-lock-retain-until-date'] ?? '') > this.#nowMs() ||
      found?.headers['x-amz-object-lock-legal-hold'] === 'ON';
    if (this.#objectLock && versionId === undefined) this.#store(this.#entry(request));
    else if (isLocked && this.#ignores !== 'locks')
      return errorResponse(400, 'InvalidRequest', element('Message', 'Object is WORM protected'));
    else this.#versions = this.#versions.filter(version => version !== found);
    return { status: 204 };
  }

  #inUpload(request: S3Request): S3Response {
    const { method, query, body } = request;
    const upload = this.#uploads.get(query['uploadId'] ?? '');
    if (upload?.key !== request.key) return errorResponse(404, 'NoSuchUpload');
    if (method === 'POST') return this.#complete(upload, request);
    if (method === 'GET') {
      const parts = [...upload.parts.values()].map(({ at }) => `<Part>${element('LastModified', at)}</Part>`);
      return { body: `<ListPartsResult>${parts.join('')}</ListPartsResult>` };
    }
    if (method === 'PUT') {
      const etag = `"${++this.#ids}"`;
      upload.parts.set(query['partNumber'] ?? '', { body, etag, at: this.#now() });
      return { headers: { etag } };
    }
    this.#uploads.delete(upload.id);
    return { status: 204 };
  }

  #complete(upload: Upload, request: S3Request): S3Response {
    if (this.#ignores !== 'conditions of uploads' && this.#isTaken(request))
      return errorResponse(412, 'PreconditionFailed');
    const bodies: Buffer[] = [];
    for (const xml of elementsOf(request.body.toString(), 'Part')) {
      const part = upload.parts.get(textOf(xml, 'PartNumber') ?? '');
      if (part === undefined || part.etag !== textOf(xml, 'ETag')) return errorResponse(400, 'InvalidPart');
      bodies.push(part.body);
    }
    if (bodies.slice(0, -1).some(({ length }) => length < 5 << 20))
      return errorResponse(400, 'EntityTooSmall');
    const { key, id, headers } = upload;
    this.#store({ key, id, headers, body: Buffer.concat(bodies) });
    this.#uploads.delete(id);
    return { body: element('CompleteMultipartUploadResult', '') };
  }

  #isTaken({ key, headers }: S3Request): boolean {
    return (
      this.#ignores !== 'conditions' &&
      headers['if-none-match'] === '*' &&
      this.#find(key)?.body !== undefined
    );
  }

  #find(key: string, id?: string): Version | undefined {
    return this.#versions.find(version => version.key === key && (id ?? version.id) === version.id);
  }

  #store(version: Version): void {
    this.#versions = [
      version,
      ...this.#versions.filter(({ key }) => this.#objectLock || key !== version.key),
    ];
  }

  #entry({ key, headers }: S3Request): Entry {
    const kept = this.#ignores === 'encryption' ? /^x-amz-(?:meta|object)/ : /^x-amz-(?:meta|object|server)/;
    const own = Object.entries(headers).filter(([name]) => kept.test(name));
    return { key, id: String(++this.#ids), headers: Object.fromEntries(own) };
  }

  #now(): string {
    return new Date(this.#nowMs()).toISOString();
  }
}

/** One page, sorted by key and then newest first. A marker is a position in that order, so it outlives its entry. */
function page<One extends Entry>(
  entries: readonly One[],
  after: string | undefined,
  [root, next]: readonly [string, string],
  describe: (entry: One) => [element: string, xml: string],
): S3Response {
  const placeOf = ({ key, id }: One): string => `${key} ${2e9 - Number(id)}`;
  const left = entries
    .filter(entry => placeOf(entry) > (after ?? ''))
    .sort((a, b) => (placeOf(a) < placeOf(b) ? -1 : 1));
  const listed = left.slice(0, standInPageSize).map(entry => {
    const [name, xml] = describe(entry);
    return `<${name}>${element('Key', entry.key)}${xml}</${name}>`;
  });
  const marker =
    left.length > standInPageSize ? element(next, placeOf(left[standInPageSize - 1] as One)) : '';
  return {
    body: `<${root}>${element('IsTruncated', String(marker !== ''))}${marker}${listed.join('')}</${root}>`,
  };
}

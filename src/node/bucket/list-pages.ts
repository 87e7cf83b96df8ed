import { VaultError } from '../../core/errors.ts';
import type { BucketClient, BucketRequest } from './bucket-client.ts';
import { elementsOf, textOf } from './xml.ts';

/**
 * The list operations of S3. `next` maps each query parameter for the next page to the XML element that
 * supplies its value.
 */
const lists = {
  objects: {
    query: { 'list-type': '2', delimiter: '/' },
    permission: 's3:ListBucket',
    expects: 'ListBucketResult',
    next: { 'continuation-token': 'NextContinuationToken' },
  },
  versions: {
    query: { versions: '', delimiter: '/' },
    permission: 's3:ListBucketVersions',
    expects: 'ListVersionsResult',
    next: { 'key-marker': 'NextKeyMarker', 'version-id-marker': 'NextVersionIdMarker' },
  },
  uploads: {
    query: { uploads: '' },
    permission: 's3:ListBucketMultipartUploads',
    expects: 'ListMultipartUploadsResult',
    next: { 'key-marker': 'NextKeyMarker', 'upload-id-marker': 'NextUploadIdMarker' },
  },
  parts: {
    query: {},
    permission: 's3:ListMultipartUploadParts',
    expects: 'ListPartsResult',
    next: { 'part-number-marker': 'NextPartNumberMarker' },
  },
} as const;

/** Returns the concatenated XML of all pages of a list. It throws instead of returning an incomplete list. */
export async function listPages(
  client: BucketClient,
  kind: keyof typeof lists,
  request: Pick<BucketRequest, 'name' | 'query'> = {},
): Promise<string> {
  const { permission, expects, next } = lists[kind];
  const query: Record<string, string | undefined> = { ...lists[kind].query, ...request.query };
  const seenQueries = new Set<string>();
  let pages = '';
  while (!seenQueries.has(JSON.stringify(query))) {
    seenQueries.add(JSON.stringify(query));
    const { xml } = await client.send({ ...request, method: 'GET', query, permission, expects });
    pages += xml;
    if (textOf(xml, 'IsTruncated') !== 'true') return pages;
    for (const [parameter, source] of Object.entries(next))
      query[parameter] = textOf(xml, source) || undefined;
  }
  throw new VaultError(
    'PROTOCOL',
    `${client.locationOf()}: the list of ${kind} is incomplete, and the server returned no marker for a new page`,
  );
}

/** Returns the entries of a list that are directly in the folder. */
export function entriesOf(
  client: BucketClient,
  pages: string,
  element: string,
): { name: string; xml: string }[] {
  const { prefix } = client.address;
  return elementsOf(pages, element).flatMap(xml => {
    const key = textOf(xml, 'Key') ?? '';
    const name = key.slice(prefix.length);
    return key.startsWith(prefix) && !name.includes('/') ? [{ name, xml }] : [];
  });
}

import type { TransportResponse } from '../../http/transport.ts';
import type { BucketClient } from './bucket-client.ts';
import { ignoreS3Errors, isS3Error } from './bucket-error.ts';
import { entriesOf, listPages } from './list-pages.ts';
import { idHeader } from './object-headers.ts';
import { textOf } from './xml.ts';

/**
 * Finds and deletes the objects of a folder.
 *
 * Object Lock protects versions, not names: anyone with write permission can hide a locked object behind a
 * delete marker or a newer version. This store writes each name only once. In a bucket with Object Lock, a
 * name that the store wrote therefore resolves to its oldest version. Any other name resolves to its current
 * version, as it does for other tools.
 */
export class BucketObjects {
  readonly client: BucketClient;
  readonly #needsLock: boolean;
  #hasLock: boolean | undefined;

  constructor(client: BucketClient, needsLock: boolean) {
    this.client = client;
    this.#needsLock = needsLock;
  }

  /**
   * Queries whether the bucket has Object Lock. Only a positive result is final, because Object Lock can be
   * enabled later but never disabled.
   */
  async hasObjectLock(): Promise<boolean> {
    if (this.#hasLock) return true;
    const permission = 's3:GetBucketObjectLockConfiguration';
    const response = await this.client
      .send({ method: 'GET', query: { 'object-lock': '' }, permission })
      .catch(error => {
        // Servers report the absence of Object Lock with many different statuses. If the real cause is wrong
        // credentials or a missing bucket, the next request reports it.
        if (isS3Error(error, 400, 404, 405, 501) || (isS3Error(error, 403) && !this.#needsLock))
          return undefined;
        throw error;
      });
    this.#hasLock = textOf(response?.xml ?? '', 'ObjectLockEnabled') === 'Enabled';
    return this.#hasLock;
  }

  /** Returns the names that match the filter and can be read. */
  async names(isWanted: (name: string) => boolean): Promise<string[]> {
    const { names, deleted } = await this.#listNames('');
    const readable: string[] = [];
    for (const name of names.filter(isWanted)) {
      // If the server denies the check of who wrote a deleted object, its name stays listed, so that reading
      // it reports the reason.
      const isDeleted =
        deleted.has(name) &&
        (await this.versionOf(name).then(id => id === undefined, ignoreS3Errors(400, 403)));
      if (!isDeleted) readable.push(name);
    }
    return readable;
  }

  /**
   * Returns whether a name has any version. It uses a list request, because a failed HEAD has no body that
   * gives the reason.
   */
  async has(name: string): Promise<boolean> {
    return (await this.#listNames(name)).names.includes(name);
  }

  /** Returns the version that a name resolves to, or `undefined` for the current version. */
  async versionOf(name: string): Promise<string | undefined> {
    const { versions: [oldest, ...later] = [], markers = [] } = (await this.#history(name)) ?? {};
    if (oldest === undefined || later.length + markers.length === 0) return oldest;
    return (await this.head(name, oldest))?.header(idHeader) === undefined ? undefined : oldest;
  }

  async head(name: string, versionId?: string): Promise<TransportResponse | undefined> {
    const request = {
      method: 'HEAD',
      name,
      query: { versionId },
      permission: permissionFor('Get', versionId),
    } as const;
    return (await this.client.send(request).catch(ignoreS3Errors(404)))?.response;
  }

  /** Returns whether a lock or a legal hold protects any version of a name. */
  async isRetained(name: string): Promise<boolean> {
    for (const versionId of (await this.#history(name))?.versions ?? []) {
      const head = await this.head(name, versionId);
      const untilMs = Date.parse(head?.header('x-amz-object-lock-retain-until-date') ?? '');
      const nowMs = Date.parse(head?.header('date') ?? '') || this.client.serverNowMs();
      if (untilMs > nowMs || head?.header('x-amz-object-lock-legal-hold') === 'ON') return true;
    }
    return false;
  }

  /**
   * Deletes an object, and with Object Lock all of its versions. The oldest version is deleted last, so that
   * the name never resolves to a different one.
   */
  async delete(name: string): Promise<void> {
    const history = await this.#history(name);
    for (const versionId of history ? [...history.markers, ...history.versions.toReversed()] : [undefined]) {
      const request = {
        method: 'DELETE',
        name,
        query: { versionId },
        permission: permissionFor('Delete', versionId),
      } as const;
      await this.client.send(request).catch(ignoreS3Errors('NoSuchKey', 'NoSuchVersion'));
    }
  }

  /**
   * Returns the names that begin with `start`, and those of them that a delete marker hides from other tools.
   */
  async #listNames(start: string): Promise<{ names: string[]; deleted: Set<string> }> {
    const hasLock = await this.hasObjectLock();
    const pages = await this.#list(hasLock ? 'versions' : 'objects', start);
    const entries = entriesOf(this.client, pages, hasLock ? 'Version' : 'Contents');
    const markers = entriesOf(this.client, pages, 'DeleteMarker').filter(
      ({ xml }) => textOf(xml, 'IsLatest') === 'true',
    );
    return {
      names: [...new Set(entries.map(({ name }) => name))],
      deleted: new Set(markers.map(({ name }) => name)),
    };
  }

  /**
   * Returns the ids of a name's versions and delete markers, the oldest first, or `undefined` without Object
   * Lock.
   */
  async #history(name: string): Promise<{ versions: string[]; markers: string[] } | undefined> {
    if (!(this.#hasLock ?? (await this.hasObjectLock()))) return undefined;
    const pages = await this.#list('versions', name);
    const idsOf = (element: string): string[] =>
      entriesOf(this.client, pages, element)
        .flatMap(entry => (entry.name === name ? (textOf(entry.xml, 'VersionId') ?? []) : []))
        .reverse();
    return { versions: idsOf('Version'), markers: idsOf('DeleteMarker') };
  }

  #list(kind: 'objects' | 'versions', start: string): Promise<string> {
    return listPages(this.client, kind, { query: { prefix: this.client.address.prefix + start } });
  }
}

/** Returns the IAM action for an object, or for one version of it. */
export function permissionFor(verb: 'Get' | 'Delete', versionId: string | undefined): string {
  return `s3:${verb}Object${versionId === undefined ? '' : 'Version'}`;
}

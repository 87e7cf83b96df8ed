import type { TransportResponse } from '../../http/transport.ts';
import type { BucketClient } from './bucket-client.ts';
import { answered, unlessAnswered } from './bucket-error.ts';
import { entriesOf, listPages } from './list-pages.ts';
import { textOf } from './xml.ts';

/**
 * Finds and deletes the objects of a folder.
 *
 * Object Lock protects versions, not names: anyone who may write can hide a locked object behind a delete marker or a
 * newer version. This store writes each name once. So in a bucket with Object Lock, a name means its oldest version.
 */
export class BucketObjects {
  readonly client: BucketClient;
  readonly #needsLock: boolean;
  #hasLock: boolean | undefined;

  constructor(client: BucketClient, needsLock: boolean) {
    this.client = client;
    this.#needsLock = needsLock;
  }

  /** Asks whether the bucket has Object Lock. That can be turned on later, but never off. */
  async askForLock(): Promise<boolean> {
    if (this.#hasLock) return true;
    const right = 's3:GetBucketObjectLockConfiguration';
    const answer = await this.client
      .send({ method: 'GET', query: { 'object-lock': '' }, right })
      .catch(error => {
        // Servers say "no" in many ways. What is wrong with the keys or the bucket shows again in the next request.
        if (answered(error, 400, 404, 405, 501) || (answered(error, 403) && !this.#needsLock))
          return undefined;
        throw error;
      });
    this.#hasLock = textOf(answer?.xml ?? '', 'ObjectLockEnabled') === 'Enabled';
    return this.#hasLock;
  }

  /** Returns the names that begin with `start`. */
  async names(start = ''): Promise<string[]> {
    const [kind, element] = (await this.askForLock())
      ? (['versions', 'Version'] as const)
      : (['objects', 'Contents'] as const);
    return [
      ...new Set(entriesOf(this.client, await this.#list(kind, start), element).map(({ name }) => name)),
    ];
  }

  /** Asks by a list, because a refused HEAD does not say why. */
  async has(name: string): Promise<boolean> {
    return (await this.names(name)).includes(name);
  }

  /** Returns the version that a name means, in a bucket with Object Lock. */
  async versionOf(name: string): Promise<string | undefined> {
    return (await this.#history(name))?.versions[0];
  }

  async head(name: string, versionId?: string): Promise<TransportResponse | undefined> {
    const request = { method: 'HEAD', name, query: { versionId }, right: rightTo('Get', versionId) } as const;
    return (await this.client.send(request).catch(unlessAnswered(404)))?.response;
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

  /** With Object Lock it deletes the versions themselves. The oldest goes last, so that no other takes its place. */
  async delete(name: string): Promise<void> {
    const history = await this.#history(name);
    for (const versionId of history ? [...history.markers, ...history.versions.toReversed()] : [undefined]) {
      const request = {
        method: 'DELETE',
        name,
        query: { versionId },
        right: rightTo('Delete', versionId),
      } as const;
      await this.client.send(request).catch(unlessAnswered('NoSuchKey', 'NoSuchVersion'));
    }
  }

  /** The ids of a name's versions and delete markers, the oldest first. Nothing without Object Lock. */
  async #history(name: string): Promise<{ versions: string[]; markers: string[] } | undefined> {
    if (!(this.#hasLock ?? (await this.askForLock()))) return undefined;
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
export function rightTo(verb: 'Get' | 'Delete', versionId: string | undefined): string {
  return `s3:${verb}Object${versionId === undefined ? '' : 'Version'}`;
}

import { VaultError } from '../../core/errors.ts';
import { type BucketObjects, permissionFor } from './bucket-objects.ts';

/** Streams an object. If the connection breaks, it resumes at the next byte with a range request. */
export async function* readObject(
  objects: BucketObjects,
  name: string,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { client } = objects;
  const versionId = await objects.versionOf(name);
  const request = {
    method: 'GET',
    name,
    query: { versionId },
    permission: permissionFor('Get', versionId),
    streams: true,
  } as const;
  let etag: string | undefined;
  let bytes = 0;
  let failures = 0;
  for (;;) {
    const { response } = await client.send({
      ...request,
      headers: bytes > 0 ? { range: `bytes=${bytes}-` } : {},
    });
    const body = response.stream();
    const continues =
      response.header('etag') === etag && response.header('content-range')?.startsWith(`bytes ${bytes}-`);
    if (bytes > 0 && !continues) {
      await body.cancel();
      const problem =
        'the download was interrupted, and the server did not send the rest of the same object; read it again';
      throw new VaultError('NETWORK', `${client.locationOf(name)}: ${problem}`, { retryable: true });
    }
    etag = response.header('etag');
    try {
      for await (const chunk of body) {
        bytes += chunk.length;
        failures = 0;
        yield chunk;
      }
      return;
    } catch (error) {
      await client.waitOrThrow(error, request, ++failures);
    }
  }
}

import { uncached } from './uncached.ts';

type Headers = Readonly<Record<string, string>>;

/**
 * Marks a request as a check that the client adds by itself, so that a gateway's log and the fake can tell it from the
 * program's own requests. A cached response proves nothing, so the marker also bypasses an agent's cache.
 *
 * @param name - Tells apart the checks that use the same route.
 */
export function addedCheck<const Options extends object>(
  options: Options,
  name?: string,
): Options & { headers: Headers } {
  return uncached(options, name === undefined ? 'check/' : `check/${name}/`);
}

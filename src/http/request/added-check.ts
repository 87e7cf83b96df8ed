import { uncached } from './uncached.ts';

type Headers = Readonly<Record<string, string>>;

/**
 * Marks a request as a check that the client adds by itself, so that a gateway's log and the fake can tell it from the
 * program's own requests. A cached response proves nothing, so the marker also bypasses an agent's cache.
 */
export function addedCheck<const Options extends object>(options: Options): Options & { headers: Headers } {
  return uncached(options, 'check/');
}

/** Paths are literal. Other clients take a query, percent-encoding or a mount as part of theirs, and servers confirm any delete. */
import { InvalidInputError } from '../../core/errors.ts';
import { readBeforeWrite } from '../ignore-failure.ts';
import type { Call, Reply } from './call.ts';
import type { CallOptions } from './route.ts';

/** Returns a name without its query and percent-encoding. A write may create a name with `%2F`, which avoids a folder. */
export function decoded(name: string, isRemoval: boolean): string {
  return name.replace(/\?\w+=.*/s, '').replaceAll(/(?:%[\da-f]{2})+/gi, part => {
    if (!isRemoval && /^(?:%2f)+$/i.test(part)) return part;
    return new URLSearchParams(`=${part}`).get('') ?? part;
  });
}

/**
 * Rejects a change to a name that does not exist, if something exists under another reading of it. The change would succeed,
 * and leave that as it is.
 *
 * @param pathsOf - Returns the paths at which a name can be read. The first that the token may read decides.
 */
export async function rejectOtherReading(
  vault: { send(call: Call): Promise<Reply> },
  name: string,
  readings: readonly string[],
  pathsOf: (name: string) => readonly string[],
  { signal, timeoutMs }: CallOptions,
): Promise<void> {
  const exists = async (each: string): Promise<boolean | undefined> => {
    for (const path of pathsOf(each)) {
      const call = {
        route: 'GET /{+path}',
        params: { path },
        accept: (status: number) => status === 404,
        signal,
        timeoutMs,
      };
      const reply = await readBeforeWrite(call, read => vault.send(read));
      if (reply !== undefined) return reply.status !== 404;
    }
    return undefined;
  };
  const others = new Set(readings.filter(each => each !== name && each !== ''));
  if (others.size === 0 || (await exists(name)) !== false) return;
  for (const other of others) {
    if (!(await exists(other))) continue;
    throw new InvalidInputError(
      'path',
      'is taken literally, and names nothing, whereas another reading of it does; pass it without percent-encoding or a query, and to a KV method without the mount, "data/" or "metadata/"',
    );
  }
}

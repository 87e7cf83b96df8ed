import type { IncomingMessage } from 'node:http';

/** Of the headers that the client reads, these are lists, which a gateway may continue in another line. */
const lists: readonly string[] = ['cache-control', 'keep-alive'];

/**
 * Returns a response header by its lower-case name: its first line, or all lines of a list. This is faster than
 * `headers`, for which Node builds an object of them all.
 */
export function headerOf({ rawHeaders }: IncomingMessage, name: string): string | undefined {
  let value: string | undefined;
  for (let at = 0; at < rawHeaders.length; at += 2) {
    const given = rawHeaders[at] as string;
    if (given.length !== name.length || given.toLowerCase() !== name) continue;
    value = value === undefined ? rawHeaders[at + 1] : `${value}, ${rawHeaders[at + 1]}`;
    if (!lists.includes(name)) break;
  }
  return value;
}

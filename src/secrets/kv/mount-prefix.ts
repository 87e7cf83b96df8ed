/**
 * Returns the start of `path` that names the mount of a lookup, with its trailing slash.
 *
 * The server names a mount in a child namespace from the root namespace, whereas `path` starts in the client's.
 * As in `vault kv get`, leading segments are dropped until the rest matches.
 *
 * @param reported - The `path` in the response to `GET /sys/internal/ui/mounts/{path}`.
 */
export function mountPrefix(path: string, reported: string): string | undefined {
  return reported
    .split('/')
    .map((_, start, segments) => segments.slice(start).join('/'))
    .find(prefix => prefix !== '' && `${path}/`.startsWith(prefix));
}

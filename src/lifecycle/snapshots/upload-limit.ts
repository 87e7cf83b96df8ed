/** A server reads an upload only for its listener's `http_read_timeout`, so a snapshot can outgrow its own restore. */

import type { VaultClient } from '../../client.ts';
import { optionalRequest } from '../../cluster/query-nodes.ts';
import { readIfAllowed } from '../../cluster/read-if-allowed.ts';
import { type Duration, durationMs } from '../../core/duration.ts';
import { isVaultError } from '../../core/errors.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { hasWarned, warnOnce } from '../../core/warn-once.ts';

const defaultLimitMs = 30_000;

/** This much takes 17 MB/s in that time. A server reads about five times as fast over loopback. */
const safeBytes = 500e6;

const warningKey = 'upload limit';

/** Warns once per process if a snapshot of this size may take longer to upload than the leader allows. */
export async function warnOfUploadLimit(
  leader: VaultClient,
  bytes: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (bytes < safeBytes || hasWarned(warningKey, 'server')) return;
  const config = await optionalRequest(
    leader,
    (node, call) => readIfAllowed(node, 'GET /sys/config/state/sanitized', call),
    signal,
  );
  const { listeners } = propertiesOf(config);
  // Which listener a restore will use is unknown, so one with a longer limit is enough.
  const limitMs = Array.isArray(listeners) ? Math.max(0, ...listeners.map(limitOf)) : 0;
  if (bytes / safeBytes < limitMs / defaultLimitMs) return;
  const limit = limitMs > 0 ? `${limitMs / 1000} s on ${leader.nodes[0]}` : '30 s by default';
  const unknown =
    limitMs > 0
      ? ''
      : '. If you have done that, grant "read" on sys/config/state/sanitized to end this warning';
  const message =
    `saveSnapshot: this snapshot has ${Math.round(bytes / 1e6)} MB, and a restore fails if its upload takes longer than the listener's http_read_timeout, ${limit}. ` +
    `Raise it on every node, and on the servers for disaster recovery ("httpReadTimeout" of renderServerConfig)${unknown}`;
  warnOnce(warningKey, message, 'SERVER', 'server');
}

function limitOf(listener: unknown): number {
  const { http_read_timeout: timeout = 0 } = propertiesOf(propertiesOf(listener).config);
  try {
    return durationMs(timeout as Duration) || defaultLimitMs;
  } catch (error) {
    if (!isVaultError(error, 'INVALID_INPUT')) throw error;
    // Servers accept more formats, such as days, and the backup must not fail because of one.
    return Number.POSITIVE_INFINITY;
  }
}

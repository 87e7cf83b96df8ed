import type { AuditAlert } from '../../audit/alert.ts';
import type { WatchEvent } from './watch-event.ts';

/**
 * Returns an event or an alert as one line of JSON, with its newline. The line is printable ASCII, so nothing that a
 * server sent can split it or control a terminal. Sends no request.
 *
 * @example
 * ```ts
 * import { formatNdjson, watchCluster } from '@org/vault-lifecycle/lifecycle';
 *
 * for await (const event of watchCluster(session, { format: 1 })) process.stdout.write(formatNdjson(event));
 * ```
 */
export function formatNdjson(event: WatchEvent | AuditAlert): string {
  const escaped = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `${JSON.stringify(event).replace(/[^ -~]/g, escaped)}\n`;
}

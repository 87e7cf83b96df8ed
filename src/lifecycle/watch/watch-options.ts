import { checkNumber, checkTimeLimit } from '../../core/check-number.ts';
import { InvalidInputError } from '../../core/errors.ts';
import type { OptionTable } from '../../core/options/table.ts';
import type { ClusterView, WatchLimits } from './cluster-view.ts';
import type { WatchEvent, WatchStatus } from './watch-event.ts';

/** Options of `watchCluster`. */
export interface WatchClusterOptions {
  /** The time between polls. Default 5,000. */
  readonly intervalMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly limits?: { readonly [Key in keyof WatchLimits]?: WatchLimits[Key] | undefined } | undefined;
  /**
   * How long a node may take to send its complete response before it counts as unreachable. Default 3,000.
   * With TLS, allow at least four round trips, which a new connection can take.
   */
  readonly nodeTimeoutMs?: number | undefined;
  /** Returns the age of the newest verified snapshot, as recorded by your backups. */
  readonly snapshotAgeMs?: (() => number | undefined | Promise<number | undefined>) | undefined;
  /** Called after every poll, even if nothing changed. Use it to export metrics. */
  readonly onView?: ((view: ClusterView) => void) | undefined;
}

/** Options of `watchCluster` with `format: 1`. */
export interface WatchEventOptions extends Omit<WatchClusterOptions, 'onView'> {
  /** The version of the events' schema. */
  readonly format: 1;
  /**
   * Called with each event before it is yielded. The cluster is only polled while you iterate over the watch.
   */
  readonly onEvent?: ((event: WatchEvent) => void) | undefined;
  /**
   * Called after every poll and every late response, even if nothing changed. Errors that it throws are
   * ignored.
   */
  readonly onStatus?: ((status: WatchStatus) => void) | undefined;
}

const limitOptions: OptionTable<WatchLimits> = {
  lagEntries: 'value',
  clockSkewSeconds: 'value',
  snapshotAgeMs: 'value',
};

const commonOptions: OptionTable<Omit<WatchEventOptions, 'onEvent' | 'onStatus'>> = {
  format: 'value',
  intervalMs: 'value',
  signal: 'value',
  limits: { nested: limitOptions },
  nodeTimeoutMs: 'value',
  snapshotAgeMs: 'callback',
};

export const changeWatchOptions: OptionTable<WatchClusterOptions & { readonly format?: undefined }> = {
  ...commonOptions,
  onView: 'callback',
  onStatus: { ignored: 'it needs "format: 1"' },
};

export const eventWatchOptions: OptionTable<WatchEventOptions> = {
  ...commonOptions,
  onEvent: 'callback',
  onStatus: 'callback',
  onView: { ignored: 'with "format: 1", use "onStatus"' },
};

export interface WatchSettings {
  readonly intervalMs: number;
  readonly nodeTimeoutMs: number;
  readonly limits: WatchLimits;
}

export function watchSettings(options: WatchClusterOptions): WatchSettings {
  const { intervalMs = 5000, nodeTimeoutMs = 3000 } = options;
  const {
    lagEntries = 1000,
    clockSkewSeconds = 5,
    snapshotAgeMs = Number.POSITIVE_INFINITY,
  } = options.limits ?? {};
  return { intervalMs, nodeTimeoutMs, limits: { lagEntries, clockSkewSeconds, snapshotAgeMs } };
}

export function checkWatchOptions(options: WatchClusterOptions & { readonly format?: 1 | undefined }): void {
  const { format } = options;
  if (format !== undefined && format !== 1) throw new InvalidInputError('format', 'must be 1');
  const { intervalMs, nodeTimeoutMs, limits } = watchSettings(options);
  // For compatibility, a watch without `format` also accepts numeric strings and an interval of 0.
  const read = (value: unknown): unknown =>
    format === undefined && /^\d+$/.test(String(value)) ? Number(value) : value;
  checkNumber('intervalMs', read(intervalMs), {
    unit: 'milliseconds',
    ...(format === undefined && { min: 0 }),
  });
  checkTimeLimit('nodeTimeoutMs', read(nodeTimeoutMs));
  for (const [name, limit] of Object.entries(limits))
    checkNumber(`limits.${name}`, read(limit), { min: 0, max: Number.POSITIVE_INFINITY });
  const needsAge = options.snapshotAgeMs !== undefined || Number.isFinite(limits.snapshotAgeMs);
  if (format === 1 && needsAge && typeof options.snapshotAgeMs !== 'function')
    throw new InvalidInputError(
      'snapshotAgeMs',
      'must be a function that returns the age of the newest backup',
    );
}

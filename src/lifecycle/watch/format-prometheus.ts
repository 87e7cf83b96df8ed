import type { AuditAlertStatus } from '../../audit/alert.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { readOptions } from '../../core/options/read-options.ts';
import type { OptionTable } from '../../core/options/table.ts';
import { severities } from './describe-problem.ts';
import type { NodeView, WatchStatus } from './watch-event.ts';

type Labels = Readonly<Record<string, string>>;
type Sample = readonly [value: number | bigint | boolean | undefined, labels?: Labels];
type Metric = readonly [name: string, help: string, samples: readonly Sample[]];

/** Options of {@link formatPrometheus}. */
export interface PrometheusOptions {
  /** Labels to add to every sample, such as `{ cluster: 'production' }`. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
}

const prometheusOptions: OptionTable<PrometheusOptions> = { labels: 'value' };

const states: readonly NodeView['state'][] = [
  'active',
  'standby',
  'sealed',
  'uninitialized',
  'removed',
  'unreachable',
  'unclear',
];
const reserved = ['cluster_id', 'id', 'node', 'severity', 'state', 'type', 'version', 'le', 'quantile'];

/**
 * Formats the status of a watch in the Prometheus text format.
 *
 * Serve the result as `text/plain; version=0.0.4`, or write it to a file for the node exporter's textfile
 * collector. Unknown values are omitted, never written as 0. Sends no request.
 *
 * @param status - The status from the `onStatus` callback of `watchCluster`, or from `status()` of
 *   `auditAlerts`.
 * @throws {@link InvalidInputError} for a label whose name is invalid or reserved.
 *
 * @example
 * ```ts
 * let metrics = '';
 * const watch = watchCluster(session, {
 *   format: 1,
 *   onStatus(status) {
 *     metrics = formatPrometheus(status, { labels: { cluster: 'production' } });
 *   },
 * });
 * for await (const event of watch) console.log(event);
 * ```
 */
export function formatPrometheus(
  status: WatchStatus | AuditAlertStatus,
  options: PrometheusOptions = {},
): string {
  const { labels = {} } = readOptions('formatPrometheus', options, prometheusOptions, arguments[2]);
  for (const [name, value] of Object.entries(labels)) {
    const where = `labels[${JSON.stringify(name)}]`;
    if (!/^[a-z]\w*$/i.test(name))
      throw new InvalidInputError(
        where,
        'the name must be a letter followed by letters, digits and underscores',
      );
    if (reserved.includes(name)) throw new InvalidInputError(where, 'the name is reserved; choose another');
    if (typeof value !== 'string') throw new InvalidInputError(where, 'must be a string');
  }
  if (typeof status !== 'object' || status === null)
    throw new InvalidInputError('status', 'must be the status of watchCluster or auditAlerts');
  const metrics = 'nodes' in status ? metricsOf(status) : auditMetricsOf(status);
  return metrics.map(metric => formatMetric(metric, labels)).join('');
}

function metricsOf(status: WatchStatus): readonly Metric[] {
  const { at, clusterId, nodes, autopilot, problems, snapshotAgeMs } = status;
  const members = Object.entries(autopilot?.servers ?? {});
  const newest = members.reduce((most, [, { last_index }]) => Math.max(most, Number(last_index)), 0);
  // A member that has not reported to this leader yet has index 0.
  const reporting = members.filter(([, { last_index }]) => last_index > 0);
  const count = (type: string): number => problems.filter(problem => problem.type === type).length;
  return [
    ['last_look_timestamp_seconds', 'The time of the last poll.', [[Date.parse(at) / 1000]]],
    ['cluster_info', 'The id of the cluster.', clusterId === null ? [] : [[1, { cluster_id: clusterId }]]],
    [
      'problems',
      'Problems that have begun and not ended.',
      Object.entries(severities).map(([type, severity]) => [count(type), { type, severity }]),
    ],
    ['leader_changes_total', 'Changes of the leader that the watch has seen.', [[status.leaderChanges]]],
    [
      'node_state',
      '1 for the state that a node is in, 0 for the others.',
      nodes.flatMap(node =>
        states.map((state): Sample => [node.state === state, { node: node.address, state }]),
      ),
    ],
    [
      'node_info',
      'The version of a node.',
      nodes.flatMap(({ address: node, version }): Sample[] => (version ? [[1, { node, version }]] : [])),
    ],
    [
      'node_clock_skew_seconds',
      "How far a node's clock is ahead of the watcher's.",
      nodes.map(node => [node.clockSkewSeconds, { node: node.address }]),
    ],
    [
      'failure_tolerance',
      'Voters that may fail without loss of the quorum.',
      [[autopilot?.failure_tolerance]],
    ],
    [
      'member_healthy',
      '1 if the leader reports a member as healthy.',
      members.map(([id, { healthy }]) => [healthy, { id }]),
    ],
    [
      'member_lag_entries',
      'Raft entries that a member is behind.',
      reporting.map(([id, { last_index }]) => [newest - Number(last_index), { id }]),
    ],
    [
      'snapshot_age_seconds',
      'Age of the newest verified backup.',
      snapshotAgeMs === undefined ? [] : [[snapshotAgeMs / 1000]],
    ],
  ];
}

function auditMetricsOf({ entries, lastEntryAt = '', alerts }: AuditAlertStatus): readonly Metric[] {
  return [
    ['audit_entries_total', 'Entries of the audit log that were read.', [[entries]]],
    ['audit_last_entry_timestamp_seconds', 'The time of the last entry.', [[Date.parse(lastEntryAt) / 1000]]],
    [
      'audit_alerts_total',
      'Alerts from the audit log.',
      alerts.map(({ count, type, severity }) => [count, { type, severity }]),
    ],
  ];
}

function formatMetric([suffix, help, samples]: Metric, common: Labels): string {
  const name = `vault_watch_${suffix}`;
  const lines = samples
    .filter(([value]) => Number.isFinite(Number(value)))
    .map(([value, labels]) => `${name}${formatLabels({ ...common, ...labels })} ${Number(value)}\n`);
  const type = name.endsWith('_total') ? 'counter' : 'gauge';
  return lines.length === 0 ? '' : `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}

function formatLabels(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => {
    // The format has no escape for the other control characters.
    const text = String(value)
      .replace(/[\\"]/g, '\\$&')
      .replaceAll('\n', '\\n')
      .replace(/\p{Cc}/gu, '\ufffd');
    return `${name}="${text}"`;
  });
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

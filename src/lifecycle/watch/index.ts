/** Watches a cluster with reads alone, and writes what it sees for logs and for Prometheus. It changes nothing. */
export type { ClusterEvent, ClusterView, NodeView, WatchLimits } from './cluster-view.ts';
export * from './format-ndjson.ts';
export * from './format-prometheus.ts';
export * from './watch-cluster.ts';
export type * from './watch-event.ts';
export type { WatchClusterOptions, WatchEventOptions } from './watch-options.ts';

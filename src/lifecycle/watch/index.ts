/** Watches a cluster with reads alone, and writes what it sees for logs and for Prometheus. It changes nothing. */
export type { ClusterEvent, ClusterView, NodeView, WatchLimits } from './cluster-view.ts';
export * from './watch-cluster.ts';

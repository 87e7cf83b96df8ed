import { nodeOf } from '../../cluster/node-of.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { Json, JsonObject } from '../../wire/json.ts';

const routes = endpoints({
  'GET /sys/config/state/sanitized': { fields: {}, run: call => ({ data: sanitized(nodeOf(call)) }) },
});

/** The configuration of this node, without secrets. */
export const sanitizedConfigRoutes: RouteTable = routes;

function sanitized(node: FakeNode): JsonObject {
  const { facts, world } = node;
  const { ui, diagnostics } = world;
  const dev = isDev(node);
  const apiAddress = dev ? '' : node.url;
  const clusterAddress = dev ? '' : `https://${node.clusterAddress}`;
  const isOpenbao = facts.openbao;
  const audits = world.declaredAudit.map(({ description = '', path, type }) => ({
    description,
    path: path.replace(/\/?$/, '/'),
    type,
  }));
  return {
    allow_audit_log_prefixing: false,
    api_addr: apiAddress,
    ...(isOpenbao && audits.length > 0 && { audits }),
    cache_size: 0,
    cluster_addr: clusterAddress,
    cluster_cipher_suites: '',
    cluster_name: '',
    default_lease_ttl: 0,
    default_max_request_duration: 0,
    detect_deadlocks: '',
    disable_cache: false,
    disable_clustering: false,
    disable_indexing: false,
    disable_performance_standby: false,
    disable_printable_check: false,
    disable_sealwrap: false,
    disable_sentinel_trace: false,
    enable_response_header_hostname: false,
    enable_response_header_raft_node_id: false,
    enable_ui: ui,
    ...(facts.vault2 && { enable_unauthenticated_access: null }),
    imprecise_lease_role_tracking: false,
    // Dev mode enables the endpoint without reporting it here.
    introspection_endpoint: !dev && diagnostics.introspection,
    listeners: [listener(node, dev)],
    log_format: '',
    log_level: '',
    log_requests_level: '',
    max_lease_ttl: 0,
    pid_file: '',
    plugin_directory: '',
    plugin_file_permissions: 0,
    plugin_file_uid: 0,
    raw_storage_endpoint: !dev && diagnostics.rawStorage,
    seals: [{ disabled: false, ...(!isOpenbao && { name: 'shamir', priority: 1 }), type: 'shamir' }],
    storage: storage(node, apiAddress, clusterAddress),
    telemetry: diagnostics.prometheus ? telemetry(isOpenbao) : undefined,
    ...(isOpenbao
      ? {
          unsafe_allow_api_audit_creation: world.unsafeAllowApiAudit,
          unsafe_cross_namespace_identity: false,
        }
      : {
          administrative_namespace_path: '',
          disable_mlock: true,
          enable_post_unseal_trace: false,
          experiments: null,
          plugin_tmpdir: '',
          post_unseal_trace_directory: '',
          remove_irrevocable_lease_after: 0,
        }),
    ...(facts.flavor === 'openbao-2.7' && {
      allow_unauthenticated_workflows: false,
      disable_ssct_tokens: true,
      disable_standby_reads: world.disableStandbyReads,
      unsafe_relative_paths: false,
    }),
  };
}

function isDev({ world }: FakeNode): boolean {
  return world.storageType.startsWith('inmem') && world.ui && world.diagnostics.openMetrics;
}

/** A dev server reports the default address, wherever it listens. */
function listener(node: FakeNode, dev: boolean): Json {
  const config = dev
    ? {
        address: '127.0.0.1:8200',
        proxy_protocol_authorized_addrs: '127.0.0.1:8200',
        proxy_protocol_behavior: 'allow_authorized',
        tls_disable: true,
      }
    : {
        address: new URL(node.url).host,
        telemetry: node.world.diagnostics.openMetrics
          ? [{ unauthenticated_metrics_access: true }]
          : undefined,
        tls_disable: !node.url.startsWith('https:'),
      };
  return { config, type: 'tcp' };
}

function storage({ id, world }: FakeNode, redirect: string, cluster: string): JsonObject {
  const raft = world.facts.openbao
    ? { max_entry_size: '' }
    : { max_entry_size: '', node_id: id, path: `/vault/${id}` };
  return {
    cluster_addr: cluster,
    disable_clustering: false,
    raft: world.storageType === 'raft' ? raft : undefined,
    redirect_addr: redirect,
    type: world.storageType,
  };
}

function telemetry(isOpenbao: boolean): JsonObject {
  const texts = [
    'circonus_api_app circonus_api_token circonus_api_url circonus_broker_id circonus_broker_select_tag',
    'circonus_check_display_name circonus_check_force_metric_activation circonus_check_id',
    'circonus_check_instance_id circonus_check_search_tag circonus_check_tags circonus_submission_interval',
    'circonus_submission_url dogstatsd_addr metrics_prefix stackdriver_location stackdriver_namespace',
    'stackdriver_project_id statsd_address statsite_address',
  ];
  const empty = texts.flatMap(line => line.split(' ')).map((name): [string, string] => [name, '']);
  return {
    ...Object.fromEntries(empty),
    add_lease_metrics_namespace_labels: false,
    add_mount_point_rollback_metrics: isOpenbao ? undefined : false,
    disable_hostname: true,
    dogstatsd_tags: null,
    lease_metrics_epsilon: 3_600_000_000_000,
    maximum_gauge_cardinality: 500,
    num_lease_metrics_buckets: 168,
    prometheus_retention_time: 86_400_000_000_000,
    stackdriver_debug_logs: false,
    usage_gauge_period: 600_000_000_000,
  };
}

import type { Flavor, StorageKind } from './flavors.ts';

/** The folder and addresses of one node, which are known before it starts. */
export interface NodePlan {
  readonly id: string;
  readonly folder: string;
  readonly address: string;
  readonly clusterAddress: string;
  readonly apiPort: number;
  readonly clusterPort: number;
}

/** Additional HCL, as text or as a function of a node's plan and the plans of all nodes. */
type ExtraConfig = string | ((node: NodePlan, all: readonly NodePlan[]) => string);

export interface ConfigOptions {
  /** Default: integrated storage. `inmem` and `file` hold one node. */
  readonly storage?: StorageKind | undefined;
  /** A file audit device declared in the configuration (OpenBao only: Vault creates audit devices through its API). */
  readonly audit?: boolean | undefined;
  /** OpenBao: lets `sys/audit` create devices, which it rejects by default. */
  readonly allowApiAudit?: boolean | undefined;
  /** OpenBao: standbys forward reads as Vault's do. */
  readonly disableStandbyReads?: boolean | undefined;
  /**
   * `quick`, the default, is `performance_multiplier = 1`, which both products recommend for production, and an
   * autopilot that runs twice a second instead of every ten seconds. `product` keeps every raft default.
   * `restore` is for tests that restore a snapshot: like `quick`, but Vault's autopilot keeps its default pace. Vault
   * deadlocks if a round of autopilot begins just as a restore stops it, and quick rounds make that likely.
   */
  readonly timing?: 'quick' | 'restore' | 'product' | undefined;
  readonly logLevel?: 'trace' | 'debug' | 'info' | 'warn' | 'error' | undefined;
  /** Top-level HCL, for example a `seal` stanza. */
  readonly extra?: ExtraConfig | undefined;
  readonly extraListener?: ExtraConfig | undefined;
  readonly extraStorage?: ExtraConfig | undefined;
}

/** The name of each node's audit log in its folder. The declared path is relative: each node runs in its own. */
export const auditLogName = 'audit.log';

/** Writes the configuration of one node. */
export function renderServerConfig(
  flavor: Flavor,
  node: NodePlan,
  all: readonly NodePlan[],
  tls: boolean,
  options: ConfigOptions,
): string {
  const { storage = 'raft', timing = 'quick', logLevel = 'info' } = options;
  const added = (extra: ExtraConfig | undefined): string =>
    extra === undefined ? '' : typeof extra === 'string' ? extra : extra(node, all);
  const storageLines: Record<StorageKind, readonly string[]> = {
    raft: [
      `path = "${node.folder}/data"`,
      `node_id = "${node.id}"`,
      ...(timing === 'product' ? [] : ['performance_multiplier = 1']),
      ...(timing === 'quick' || (timing === 'restore' && flavor.product !== 'vault')
        ? [
            // Not 500 ms: a leader that stops waits that long, and then holds a lock that a running round of autopilot needs.
            'autopilot_reconcile_interval = "530ms"',
            'autopilot_update_interval = "530ms"',
          ]
        : []),
    ],
    file: [`path = "${node.folder}/data"`],
    inmem: [],
    consul: [],
  };
  const onOpenBao = (lines: readonly string[], wanted: boolean | undefined): readonly string[] =>
    wanted && flavor.product === 'openbao' ? lines : [];
  return [
    ...stanza(`storage "${storage}"`, [...storageLines[storage], added(options.extraStorage)]),
    ...stanza('listener "tcp"', [
      `address = "127.0.0.1:${node.apiPort}"`,
      `cluster_address = "127.0.0.1:${node.clusterPort}"`,
      ...(tls
        ? [`tls_cert_file = "${node.folder}/tls-cert.pem"`, `tls_key_file = "${node.folder}/tls-key.pem"`]
        : ['tls_disable = true']),
      added(options.extraListener),
    ]),
    `api_addr = "${node.address}"`,
    `cluster_addr = "${node.clusterAddress}"`,
    `log_level = "${logLevel}"`,
    // Vault requires an explicit mlock setting with integrated storage. OpenBao has removed the setting.
    ...(flavor.product === 'vault' ? ['disable_mlock = true'] : []),
    ...onOpenBao(['disable_standby_reads = true'], options.disableStandbyReads),
    ...onOpenBao(['unsafe_allow_api_audit_creation = true'], options.allowApiAudit),
    ...onOpenBao(
      stanza('audit "file" "file"', [`options = { file_path = "${auditLogName}" }`]),
      options.audit,
    ),
    added(options.extra),
    '',
  ].join('\n');
}

function stanza(head: string, lines: readonly string[]): readonly string[] {
  return [`${head} {`, ...lines.filter(line => line !== '').map(line => `  ${line}`), '}'];
}

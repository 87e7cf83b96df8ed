import { type Duration, durationMs } from '../../core/duration.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { rejectExtra } from '../../core/options/read-options.ts';
import {
  checkChoice,
  checkKeys,
  checkLine,
  checkListenAddress,
  type Endpoint,
  optionalLine,
} from './check-settings.ts';
import { configuredNodes, type NodeEndpoints } from './configured-nodes.ts';
import { sealBlock } from './render-seal-config.ts';
import type { ServerConfig } from './server-config.ts';
import { type Attributes, attributes, block, sections } from './write-hcl.ts';

const settings: readonly (keyof ServerConfig)[] = [
  'product',
  'nodeId',
  'nodes',
  'dataDir',
  'tls',
  'listen',
  'httpReadTimeout',
  'seal',
  'previousSeal',
  'auditFiles',
  'retryJoin',
  'generateRootWithoutToken',
  'clusterName',
  'ui',
  'defaultLeaseTtl',
  'maxLeaseTtl',
];

/**
 * Returns the configuration file of one hardened node as HCL: integrated storage, TLS 1.3, short leases,
 * metrics that need a token, and on OpenBao an audit log. The same input always produces the same text, and
 * it contains no secret. Sends no request.
 *
 * It sets `performance_multiplier = 1` for faster elections. On Vault it sets `disable_mlock = true`, because
 * raft's whole database would otherwise stay in memory. To add a top-level block, such as a plugin, append it
 * to the result.
 *
 * @throws {@link InvalidInputError} for a setting that is missing, unknown, or not supported by the product.
 *
 * @example
 * ```ts
 * import { renderServerConfig } from '@org/vault-lifecycle/lifecycle';
 *
 * const hcl = renderServerConfig({
 *   product: 'openbao',
 *   nodeId: 'bao-1',
 *   nodes: ['bao-1', 'bao-2', 'bao-3'].map(id => ({ id, apiAddress: `https://${id}.example:8200` })),
 *   dataDir: '/openbao/data',
 *   tls: { certFile: '/etc/openbao/cert.pem', keyFile: '/etc/openbao/key.pem' },
 *   auditFiles: ['/openbao/logs/audit.log', 'stdout'],
 * });
 * console.log(hcl);
 * ```
 */
export function renderServerConfig(config: ServerConfig): string {
  rejectExtra('renderServerConfig', arguments[1]);
  checkKeys('config', config, settings);
  checkKeys('tls', config.tls, ['certFile', 'keyFile', 'caFile', 'minVersion']);
  const product = checkChoice('product', config.product, ['openbao', 'vault']);
  const nodes = configuredNodes(config.nodes);
  const node = nodes.find(({ id }) => id === config.nodeId);
  if (node === undefined)
    throw new InvalidInputError(
      'nodeId',
      `must be the id of one of the nodes: ${nodes.map(({ id }) => id).join(', ')}`,
    );
  const others = nodes.filter(other => other !== node);
  const withoutToken = checkChoice('generateRootWithoutToken', config.generateRootWithoutToken ?? false, [
    true,
    false,
  ]);
  return sections([
    attributes({
      cluster_name: optionalLine('clusterName', config.clusterName),
      api_addr: node.api.url,
      cluster_addr: node.cluster.url,
      ui: checkChoice('ui', config.ui ?? false, [true, false]),
      log_level: 'info',
      ...leaseLimits(config),
      // With mlock, all of raft's database stays in memory. OpenBao has no such setting.
      disable_mlock: product === 'vault' ? true : undefined,
      enable_unauthenticated_access: product === 'vault' && withoutToken ? ['generate-root'] : undefined,
    }),
    storage(config, others),
    listener(config, node),
    seal(config, 'seal'),
    seal(config, 'previousSeal'),
    ...auditDevices(config),
    block('telemetry', { prometheus_retention_time: '1h', disable_hostname: true }),
  ]);
}

function leaseLimits({ defaultLeaseTtl = '1h', maxLeaseTtl = '720h' }: ServerConfig): Attributes {
  if (durationMs(defaultLeaseTtl, 'defaultLeaseTtl') > durationMs(maxLeaseTtl, 'maxLeaseTtl'))
    throw new InvalidInputError(
      'defaultLeaseTtl',
      `is ${defaultLeaseTtl}, and must not be longer than maxLeaseTtl`,
    );
  return {
    default_lease_ttl: ttl('defaultLeaseTtl', defaultLeaseTtl),
    max_lease_ttl: ttl('maxLeaseTtl', maxLeaseTtl),
  };
}

function ttl(where: string, value: Duration): string {
  const seconds = durationMs(value, where) / 1000;
  if (!Number.isInteger(seconds) || seconds < 1 || seconds > 100 * 365 * 86_400)
    throw new InvalidInputError(where, 'must be whole seconds, from 1 second to 100 years');
  return seconds % 3600 === 0 ? `${seconds / 3600}h` : `${seconds}s`;
}

function storage(config: ServerConfig, others: readonly NodeEndpoints[]): string {
  const caFile = optionalLine('tls.caFile', config.tls.caFile);
  const leaders = checkChoice('retryJoin', config.retryJoin ?? true, [true, false]) ? others : [];
  return block(
    'storage "raft"',
    // The default multiplier of 5 makes every election five times as slow.
    { path: checkLine('dataDir', config.dataDir), node_id: config.nodeId, performance_multiplier: 1 },
    leaders.map(({ api }) => block('retry_join', { leader_api_addr: api.url, leader_ca_cert_file: caFile })),
  );
}

function listener(
  { product, tls, listen = {}, httpReadTimeout, generateRootWithoutToken }: ServerConfig,
  node: NodeEndpoints,
): string {
  checkKeys('listen', listen, ['api', 'cluster']);
  const everywhere = ({ host, port }: Endpoint): string =>
    `${host.startsWith('[') ? '[::]' : '0.0.0.0'}:${port}`;
  const api = checkListenAddress('listen.api', listen.api ?? everywhere(node.api));
  const cluster = checkListenAddress('listen.cluster', listen.cluster ?? everywhere(node.cluster));
  if (api === cluster)
    throw new InvalidInputError('listen.cluster', `must differ from listen.api: both are ${api}`);
  return block('listener "tcp"', {
    address: api,
    cluster_address: cluster,
    tls_cert_file: checkLine('tls.certFile', tls.certFile),
    tls_key_file: checkLine('tls.keyFile', tls.keyFile),
    tls_min_version: checkChoice('tls.minVersion', tls.minVersion ?? 'tls13', ['tls12', 'tls13']),
    http_read_timeout: httpReadTimeout === undefined ? undefined : ttl('httpReadTimeout', httpReadTimeout),
    ...(product === 'openbao' && {
      disable_unauthed_rekey_endpoints: true,
      disable_unauthed_generate_root_endpoints: !generateRootWithoutToken,
    }),
  });
}

function seal(config: ServerConfig, name: 'seal' | 'previousSeal'): string {
  const given = config[name];
  if (given === undefined) return '';
  const text = sealBlock(name, given, name === 'previousSeal');
  if (given.type === 'static' && config.product === 'vault')
    throw new InvalidInputError(`${name}.type`, 'Vault has no static seal; use "transit" or a cloud seal');
  return text;
}

function auditDevices({ product, auditFiles }: ServerConfig): readonly string[] {
  if (product === 'vault') {
    if (auditFiles === undefined) return [];
    throw new InvalidInputError(
      'auditFiles',
      'Vault enables audit devices only through its API; use "audit" of bootstrapCluster',
    );
  }
  if (!Array.isArray(auditFiles))
    throw new InvalidInputError(
      'auditFiles',
      'must list the files of the audit log, or be [] for no audit log',
    );
  return auditFiles.map((file, index) => {
    const where = `auditFiles[${index}]`;
    if (auditFiles.indexOf(file) < index)
      throw new InvalidInputError(where, 'is listed twice; use another file');
    return block(`audit "file" "file-${index + 1}"`, {}, [
      block('options', { file_path: checkLine(where, file) }),
    ]);
  });
}

import type { SurveyedConfig, SurveyedListener } from './types/node.ts';

type Fields = Readonly<Record<string, unknown>>;

/** Keeps the known fields of `sys/config/state/sanitized`. */
export function surveyedConfig(data: Fields): SurveyedConfig {
  const storage = block(data['storage']);
  const sinks =
    /^(?:prometheus_retention_time|statsd_address|statsite_address|dogstatsd_addr|stackdriver_project_id|circonus_submission_url)$/;
  return {
    apiAddress: text(data['api_addr']) ?? text(storage['redirect_addr']) ?? '',
    clusterAddress: text(data['cluster_addr']) ?? text(storage['cluster_addr']) ?? '',
    enabled: Object.keys(data)
      .filter(name => data[name] === true)
      .sort(),
    defaultLeaseSeconds: Number(data['default_lease_ttl'] ?? 0),
    maxLeaseSeconds: Number(data['max_lease_ttl'] ?? 0),
    seals: blocks(data['seals']).map(seal => ({
      type: String(seal['type']),
      disabled: isOn(seal['disabled']),
    })),
    listeners: blocks(data['listeners']).map(listener),
    hasTelemetry: Object.entries(block(data['telemetry'])).some(([name, value]) => sinks.test(name) && value),
    storagePath: text(block(storage['raft'])['path']),
  };
}

function listener(stanza: Fields): SurveyedListener {
  const own = block(stanza['config']);
  const all = block([own, own['telemetry'], own['profiling'], own['inflight_requests_logging']].flat());
  const switches = Object.keys(all).filter(name =>
    /^(?:tls_disable$|disable_unauthed_|unauthenticated_)/.test(name),
  );
  return {
    type: String(stanza['type']),
    address: text(own['address']) ?? '127.0.0.1:8200',
    switches: Object.fromEntries(switches.sort().map(name => [name, isOn(all[name])])),
    tlsMinVersion: text(own['tls_min_version']),
    cipherSuites: items(own['tls_cipher_suites']),
    trustedProxies: [
      ...items(own['x_forwarded_for_authorized_addrs']),
      ...(own['proxy_protocol_behavior'] === 'use_always'
        ? ['0.0.0.0/0']
        : items(own['proxy_protocol_authorized_addrs'])),
    ],
    turnsOffHsts: Object.entries(block(block(own['custom_response_headers'])['default'])).some(
      ([name, value]) =>
        /^strict-transport-security$/i.test(name) && !/max-age="?0*[1-9]/i.test(String(value)),
    ),
  };
}

/** Parses a boolean option as the servers do: `true`, `1` and `"true"` all enable it. */
export function isOn(value: unknown): boolean {
  return /^(?:1|t|true)$/i.test(String(value));
}

function text(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function items(value: unknown): readonly string[] {
  return String(value ?? '')
    .split(/[\s,]+/)
    .filter(item => item !== '');
}

function blocks(value: unknown): readonly Fields[] {
  return [value].flat().filter((item): item is Fields => typeof item === 'object' && item !== null);
}

/** Merges a block's entries into one object, because HCL decodes every block as a list. */
function block(value: unknown): Fields {
  return Object.fromEntries(blocks(value).flatMap(item => Object.entries(item)));
}

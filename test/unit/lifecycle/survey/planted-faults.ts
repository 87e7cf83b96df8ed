import type { ClusterSurvey, Seen, SeenList } from '../../../../src/lifecycle/survey/index.ts';

/** Changes a part of a survey if it was read, as a different server response would have. */
function put<Value>(seen: Seen<Value> | undefined, change: NoInfer<Partial<Value>>): void {
  if (seen?.value === undefined) return;
  const isRecord = typeof change === 'object' && !Array.isArray(change);
  Object.assign(seen, { value: isRecord ? { ...seen.value, ...change } : change });
}

/** The same for fields that are `undefined` if they were not seen. */
function set<Target extends object>(target: Target | undefined, change: NoInfer<Partial<Target>>): void {
  if (target && Object.keys(change).every(name => Reflect.get(target, name) !== undefined))
    Object.assign(target, change);
}

const at = <Value>(list: SeenList<Value> | undefined, end: string) =>
  list?.find(({ path }) => path.endsWith(end));
const allow = (path: string): string => `path "${path}" { capabilities = ["read", "update"] }`;
const listener = {
  type: 'tcp',
  address: ':8200',
  switches: {},
  tlsMinVersion: undefined,
  cipherSuites: [],
  trustedProxies: [],
  turnsOffHsts: false,
};
const device = { path: 'a/', type: 'file', target: 'a', logRaw: false, hmacAccessor: true, hasPrefix: false };
const longAgo = '2001-01-01T00:00:00Z';

/** Clears the problems that a fake cluster starts with, so that a planted fault is the only one of its check. */
export function makeSound(survey: ClusterSurvey): ClusterSurvey {
  const settings = survey.settings.value;
  for (const node of survey.nodes) {
    set(node, { clockSkewSeconds: 0 });
    set(node, { version: '2.7.99' });
    put(node.certificate, { notAfter: '2999-01-01', subject: 'node', issuer: 'CA' });
    put(node.settings.value?.config, {
      listeners: [listener],
      enabled: [],
      defaultLeaseSeconds: 60,
      hasTelemetry: true,
    });
    put(node.settings.value?.host, { swapBytes: 0, disks: [{ path: '/', usedBytes: 1, freeBytes: 1 }] });
  }
  put(survey.auditDevices, [device, { ...device, target: 'b' }]);
  put(survey.autopilotConfiguration, { cleanup_dead_servers: true, min_quorum: 3 });
  put(settings?.metrics, { leases: 0 });
  for (const token of [settings?.ownToken, ...(settings?.tokens ?? [])])
    put(token, { isRoot: false, expires: true });
  return JSON.parse(
    JSON.stringify(survey).replaceAll('http://', 'https://').replaceAll('127.0.0.', '192.0.2.'),
  );
}

/** For each check that can fail: one fault, on one standby or in one namespace if it can be there. */
export function faultsIn(survey: ClusterSurvey, standby: string): Readonly<Record<string, () => void>> {
  const node = survey.nodes.find(({ address }) => address === standby);
  const { config, host, logLevels, ceremonies, withoutToken } = node?.settings.value ?? {};
  const settings = survey.settings.value;
  const eu = at(settings?.namespaces, 'shop/eu/')?.value;
  const kv = eu?.mounts.value?.find(({ type }) => type === 'kv');
  const leader = survey.nodes.find(({ state }) => state === 'active');
  const hangs = { unseen: { code: 'TIMEOUT', reason: 'it hangs' } } as const;
  const twoMembers = (): void => put(survey.members, survey.members.value?.slice(1) ?? []);
  const listening = (change: object): void =>
    put(config, { enabled: ['enable_ui'], listeners: [{ ...listener, ...change }] });
  return {
    'NODE-1': () => set(node, { cutOff: true }),
    'NODE-2': () => {
      set(leader, { state: 'standby' });
      set(survey, { autopilot: hangs });
    },
    'TIM-1': () => set(node, { clockSkewSeconds: 99 }),
    'HST-1': () => put(host, { disks: [{ path: '/', usedBytes: 1, freeBytes: 0 }] }),
    'HST-2': () => put(host, { swapBytes: 1 }),
    'SEAL-1': () => put(node?.seal, { storage_type: 'inmem' }),
    'SEAL-2': () => put(node?.seal, { t: 1 }),
    'SEAL-3': () => put(node?.seal, { t: 2, n: 2 }),
    'SEAL-4': () => put(node?.seal, { migration: true }),
    'SEAL-5': () => put(node?.seal, { recovery_seal: true, n: 0 }),
    'SEAL-6': () => put(config, { seals: [{ type: 'static', disabled: false }] }),
    'RFT-1': twoMembers,
    'RFT-2': twoMembers,
    'RFT-3': () => put(survey.autopilot, { failure_tolerance: 0 }),
    'RFT-4': twoMembers,
    'RFT-5': () => put(survey.autopilotConfiguration, { min_quorum: 2 }),
    'RFT-6': () => set(node, { lagEntries: 9999 }),
    'RFT-7': () => set(node, { follows: 'https://other' }),
    'KEY-1': () => put(settings?.shareBackups[0], true),
    'KEY-2': () => put(ceremonies?.at(-1), true),
    'KEY-3': () => put(at(withoutToken, 'init'), true),
    'KEY-4': () => put(settings?.rotatesKey, false),
    'TOK-1': () => put(eu?.tokens[0], { isRoot: true }),
    'TOK-2': () => put(eu?.tokens[0], { expires: false }),
    'TOK-3': () => put(eu?.tokens[0], { createdAt: longAgo }),
    'TOK-4': () => put(at(eu?.policies, '/app'), allow('*')),
    'TOK-5': () => put(settings?.ownToken, { isRoot: true }),
    'AUD-1': () => put(survey.auditDevices, [{ ...device, target: 'discard' }]),
    'AUD-2': () => put(survey.auditDevices, [device]),
    'AUD-3': () => put(survey.auditDevices, [{ ...device, logRaw: true }]),
    'AUD-4': () => put(survey.auditDevices, [{ ...device, hasPrefix: true }]),
    'AUD-5': () => Object.assign(kv?.config ?? {}, { audit_non_hmac_request_keys: ['password'] }),
    'AUD-6': () => put(leader && settings?.metrics, { auditFailures: 1 }),
    'AUD-7': () => put(config, { enabled: ['allow_audit_log_prefixing'] }),
    'AUD-8': () =>
      set(leader && survey, {
        members: hangs,
        autopilot: hangs,
        auditDevices: { unseen: { code: 'SERVER_ERROR', reason: '500' } },
      }),
    'TLS-1': () => set(node, { address: 'http://plain' }),
    'TLS-2': () => listening({ tlsMinVersion: 'tls10' }),
    'TLS-3': () => put(node?.certificate, { notAfter: longAgo }),
    'TLS-4': () => put(config, { apiAddress: 'https://0.0.0.0:8200' }),
    'TLS-5': () => put(node?.certificate, { issuer: 'another' }),
    'LSN-1': () => listening({ switches: { unauthenticated_pprof_access: true } }),
    'LSN-2': () => listening({ switches: { disable_unauthed_rekey_endpoints: false } }),
    'LSN-3': () => listening({ trustedProxies: ['0.0.0.0/1', '128.0.0.0/1'] }),
    'LSN-4': () => put(at(withoutToken, 'metrics'), true),
    'CFG-1': () => put(config, { enabled: ['raw_storage_endpoint'] }),
    'CFG-2': () => put(logLevels, ['debug']),
    'CFG-3': () => put(config, { defaultLeaseSeconds: 0 }),
    'CFG-4': () => put(config, { enabled: ['disable_cache'] }),
    'CFG-5': () => put(settings?.corsOrigins, ['*']),
    'CFG-6': () => listening({ turnsOffHsts: true }),
    'CFG-7': () => put(config, { hasTelemetry: false }),
    'CFG-8': () => put(config, { maxLeaseSeconds: 99 }),
    'VER-1': () => set(node, { version: '2.0.0' }),
    'POL-1': () => put(at(settings?.policies, '/default'), allow('shop/+/sys/policies/acl/*')),
    'POL-2': () => put(at(eu?.policies, '/default'), allow('kv/a')),
    'POL-3': () => put(at(eu?.policies, '/default'), allow('kv/*')),
    'APR-1': () => put(eu?.appRoles[0], { secret_id_ttl: 0 }),
    'APR-2': () => put(eu?.appRoles[0], { secret_id_num_uses: 0 }),
    'APR-3': () => put(eu?.appRoles[0], { bind_secret_id: false }),
    'APR-4': () => put(eu?.appRoles[0], { token_max_ttl: 0 }),
    'AUT-1': () => set(eu?.authMethods.value?.[0], { type: 'userpass' }),
    'AUT-2': () => put(settings?.leaseTimes, { max_lease_ttl: 1e8 }),
    'AUT-3': () => put(at(eu?.policies, '/app'), allow('*')),
    'MNT-1': () => set(kv, { type: 'generic', version: '' }),
    'MNT-2': () => put(kv?.answers, false),
    'MNT-3': () => {
      set(leader, { version: '2.6.2' });
      set(kv, { type: 'ldap' });
    },
    'LEA-1': () => put(leader && settings?.metrics, { leases: 1e6 }),
    'QTA-1': () => put(settings?.rateLimitPaths?.[0], 'kv/'),
    'BKP-1': () => set(survey, { clusterId: 'another' }),
    'BKP-2': () => set(survey, { at: '2999-01-01T00:00:00Z' }),
  };
}

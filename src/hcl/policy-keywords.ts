type ByServer = Readonly<Record<'openbao-2.7' | 'openbao-2.6' | 'vault-1.21', readonly string[]>>;

const sharedKeys = [
  'comment',
  'policy',
  'capabilities',
  'allowed_parameters',
  'denied_parameters',
  'required_parameters',
  'min_wrapping_ttl',
  'max_wrapping_ttl',
  'mfa_methods',
];
const openbaoKeys = [...sharedKeys, 'pagination_limit', 'expiration', 'list_scan_response_keys_filter_path'];
const sharedCapabilities = ['create', 'read', 'update', 'delete', 'list', 'patch', 'sudo', 'deny'];

/** The keys that each server accepts in a `path` block. */
export const blockKeys: ByServer = {
  'openbao-2.7': [...openbaoKeys, 'control_group'],
  'openbao-2.6': openbaoKeys,
  'vault-1.21': [...sharedKeys, 'control_group', 'subscribe_event_types'],
};

/** The capabilities that each server accepts. */
export const capabilityNames: ByServer = {
  'openbao-2.7': [...sharedCapabilities, 'scan'],
  'openbao-2.6': [...sharedCapabilities, 'scan'],
  'vault-1.21': [...sharedCapabilities, 'subscribe', 'recover'],
};

/** The capabilities that each value of the legacy `policy = "…"` key grants. */
export const legacyCapabilities: Readonly<Record<string, readonly string[]>> = {
  deny: ['deny'],
  read: ['read', 'list'],
  write: ['create', 'read', 'update', 'delete', 'list'],
  sudo: ['create', 'read', 'update', 'delete', 'list', 'sudo'],
};

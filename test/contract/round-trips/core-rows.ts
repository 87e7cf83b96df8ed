import type { RoundTrip } from './round-trip.ts';

/** The round trips of the client's own methods. */
export const coreRows: readonly RoundTrip[] = [];

/** Writes that share a path with a read but have no round trip, each with the reason. */
export const coreExceptions: Readonly<Record<string, string>> = {
  'AppRoleApi.writeRole': 'It has no row yet.',
  'AppRoleApi.writeRoleId': 'It has no row yet.',
  'AuditDevicesApi.enable': 'It has no row yet.',
  'AuthMethodsApi.enable': 'It has no row yet.',
  'AuthMethodsApi.tune': 'It has no row yet.',
  'AutopilotApi.configure': 'It has no row yet.',
  'GenerateRootApi.start': 'It has no row yet.',
  'Kv1.write': 'It has no row yet.',
  'Kv2.patch': 'It has no row yet.',
  'Kv2.write': 'It has no row yet.',
  'Kv2.writeConfig': 'It has no row yet.',
  'Kv2.writeMetadata': 'It has no row yet.',
  'MountsApi.enable': 'It has no row yet.',
  'MountsApi.tune': 'It has no row yet.',
  'PoliciesApi.write': 'It has no row yet.',
  'Raft.restore': 'It has no row yet.',
  'RekeyApi.start': 'It has no row yet.',
  'RekeyApi.verify': 'It has no row yet.',
  'RotateApi.writeConfig': 'It has no row yet.',
  'Sys.init': 'It has no row yet.',
  'TokenRolesApi.write': 'It has no row yet.',
  initCluster: 'It has no row yet.',
  patchMetadata: 'It has no row yet.',
  restoreSnapshot: 'It has no row yet.',
  vaultKeyStore: 'It has no row yet.',
};

/** The system backend: one method of `vault.sys` per request. Procedures are in `seal` and `lifecycle`. */
export { AuditDevicesApi } from './audit.ts';
export { AuthMethodsApi } from './auth-methods.ts';
export { CapabilitiesApi } from './capabilities.ts';
export type { Health, HealthState } from './health.ts';
export type {
  GenerateRootRequest,
  GenerateRootStatus,
  KeyPartRequest,
  KeyRoutes,
  KeyringConfig,
  RekeyBackup,
  RekeyRequest,
  RekeyResult,
  RekeyStatus,
  RekeyUpdate,
  RekeyVerifyStatus,
  RekeyVerifyUpdate,
} from './key-routes.ts';
export { LeasesApi, type RenewedLease } from './leases.ts';
export { MountsApi } from './mounts.ts';
export { PoliciesApi } from './policies.ts';
export type {
  AuditDevice,
  AuditDevices,
  AuditRequest,
  Capabilities,
  HaNode,
  HealthBody,
  HealthQuery,
  InitRequest,
  InitResult,
  KeyStatus,
  Leader,
  LeaseInfo,
  MountConfigRequest,
  MountInfo,
  MountRequest,
  MountSettings,
  MountTable,
  MountTune,
  Policy,
  PolicyRequest,
  SealStatus,
  SysRoutes,
  UnsealRequest,
  UserLockoutConfig,
  UserLockoutSettings,
  WrapLookup,
} from './routes.ts';
export { Sys } from './sys.ts';
export { WrappingApi } from './wrapping.ts';

/** An in-process fake of a Vault or OpenBao server or cluster. It must not use the client's code. */

export type { AuditedLine, DeclaredAudit, Diagnostics, Timing, WorldEvent } from './cluster/world.ts';
export type { DatabaseUserChange } from './controls/database-users.ts';
export { type ClockStep, FakeClock } from './controls/fake-clock.ts';
export type { Fault } from './controls/fault.ts';
export type { FaultKinds } from './controls/fault-kinds.ts';
export { Faults, type StorageFaultOptions } from './controls/faults.ts';
export { type LoggedRequest, type NeededAccess, RequestLog } from './controls/request-log.ts';
export type { RequestMatch } from './controls/request-match.ts';
export type { Listening, ListenOptions, TlsFiles } from './doors/listen.ts';
export type { AuditTap, AuditWhich } from './faces/audit-tap.ts';
export type { FakeClusterNode } from './faces/cluster-node.ts';
export { Fake } from './faces/fake.ts';
export { createFakeCluster, FakeCluster, type FakeInitResult } from './faces/fake-cluster.ts';
export type { FakeClusterOptions, FakeOptions, FakeVaultOptions } from './faces/fake-options.ts';
export { createFakeVault, type FakeKeys, FakeVault } from './faces/fake-vault.ts';
export type { Inspector, RaftView, TokenView } from './faces/inspector.ts';
export type { LoadBalancing } from './faces/load-balancer.ts';
export { oidcRedirect } from './faces/oidc-redirect.ts';
export type { SeedRole, SeedState } from './faces/seed-state.ts';
export type { DirectoryUsers } from './faces/set-directory.ts';
export type {
  StubAnswer,
  StubCaller,
  StubEngine,
  StubHandler,
  StubLease,
  StubLeaseView,
  StubRequest,
} from './faces/stub-engine.ts';
export type { StateMark } from './front/state-mark.ts';
export type { FakeFlavor, Flavor } from './wire/flavor.ts';

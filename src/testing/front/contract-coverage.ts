import type { KnownRoute } from '../../routes.ts';
import type { AuditRoutes } from '../sys/audit.ts';
import type { CapabilityRoutes } from '../sys/capabilities.ts';
import type { InternalRoutes } from '../sys/internal.ts';
import type { GenerateRootRoutes } from '../sys/keys/generate-root.ts';
import type { GenerateRootTokenRoutes } from '../sys/keys/generate-root-token.ts';
import type { RekeyRoutes } from '../sys/keys/rekey.ts';
import type { RekeyBackupRoutes } from '../sys/keys/rekey-routes.ts';
import type { RotateRootRoutes } from '../sys/keys/rotate-root.ts';
import type { LeaseRoutes } from '../sys/leases.ts';
import type { MountRoutes } from '../sys/mounts/mounts.ts';
import type { RemountRoutes } from '../sys/mounts/remount.ts';
import type { PolicyRoutes } from '../sys/policies.ts';
import type { RaftRoutes } from '../sys/raft/raft.ts';
import type { RawRoutes } from '../sys/raw-handlers.ts';
import type { StatusRoutes } from '../sys/status/status.ts';
import type { WrappingRoutes } from '../sys/wrapping.ts';

/** Routes of the contract that the fake refuses as unsupported. */
export type UnsupportedRoutes = never;

/** The routes that the tables below `sys/` implement. Each table does not compile unless it is complete. */
type Covered =
  | AuditRoutes
  | CapabilityRoutes
  | GenerateRootRoutes
  | GenerateRootTokenRoutes
  | InternalRoutes
  | LeaseRoutes
  | MountRoutes
  | PolicyRoutes
  | RaftRoutes
  | RawRoutes
  | RekeyBackupRoutes
  | RekeyRoutes
  | RemountRoutes
  | RotateRootRoutes
  | StatusRoutes
  | WrappingRoutes
  | EngineRoutes
  | UnsupportedRoutes;

/** The routes of the engines. A test checks that they are complete. */
type EngineRoutes =
  | `${string} /auth/token/${string}`
  | `${string} /auth/{+approle}/${string}`
  | `${string} /cubbyhole${string}`
  | `${string} /{+kv1}${string}`
  | `${string} /{+kv2}/${string}`;

type Missing = Exclude<KnownRoute, Extract<KnownRoute, Covered>>;

/** Does not compile if a route of the contract is in none of the tables above. */
export const everyRouteIsCovered: [Missing] extends [never] ? true : Missing = true;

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

/** Typed routes that the fake leaves out on purpose. List each in `sys/unsupported-routes.ts` too. */
type UnsupportedRoutes = never;

/** The route patterns of the tables in `sys/`. A table does not compile if it lacks a route of its pattern. */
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

/** The routes of the engines. The test "the engines and the contract" checks that the fake serves them. */
type EngineRoutes =
  | `${string} /auth/token/${string}`
  | `${string} /auth/{+approle}/${string}`
  | `${string} /cubbyhole${string}`
  | `${string} /{+kv1}${string}`
  | `${string} /{+kv2}/${string}`;

type Missing = Exclude<KnownRoute, Covered>;

/**
 * Fails to compile, and names the route, if the client has a typed route that no table of the fake covers.
 *
 * Implement the route in a table in `src/testing/sys/`, and add it to the `...Routes` type that the table
 * exports. For a table without such a type, export one, check the table with `satisfies Covering<...>`, and add
 * the type to `Covered`. If the fake should not support the route, add it to `UnsupportedRoutes`.
 */
({}) satisfies Record<
  `${Missing}: implement it in src/testing/sys/, and add it to Covered in this file`,
  never
>;

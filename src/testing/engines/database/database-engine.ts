import type { Engine } from '../../endpoint/engine.ts';
import { connectionRoutes } from './connection-routes.ts';
import { renewUser, revokeUser } from './leased-users.ts';
import { roleRoutes } from './role-routes.ts';
import { staticRoleRoutes } from './static-role-routes.ts';
import { rotateDue } from './static-rotation.ts';

/** The database engine. It connects to nothing: the listeners of `onDatabaseUser` stand for the database. */
export const databaseEngine: Engine = {
  type: 'database',
  class: 'secret',
  routes: { ...connectionRoutes, ...roleRoutes, ...staticRoleRoutes },
  leaseRenewed: renewUser,
  leaseRevoked: revokeUser,
  timePassed: rotateDue,
};

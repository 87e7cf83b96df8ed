import type { Engine } from '../../endpoint/engine.ts';
import { unsupportedRoute } from '../../engine-parts/settings.ts';
import { signRoutes } from './sign-key.ts';
import { authorityRoutes } from './ssh-authority.ts';
import { roleRoutes } from './ssh-role.ts';

/** Signs the public keys of SSH users and hosts. */
export const sshEngine: Engine = {
  type: 'ssh',
  class: 'secret',
  routes: { ...authorityRoutes, ...roleRoutes, ...signRoutes },
  unmatched: unsupportedRoute,
};

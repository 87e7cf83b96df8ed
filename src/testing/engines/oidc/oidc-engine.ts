import type { Engine } from '../../endpoint/engine.ts';
import { jwtEngine } from '../jwt/jwt-engine.ts';

/** The JWT method under its second name. */
export const oidcEngine: Engine = {
  ...jwtEngine,
  type: 'oidc',
  class: 'auth',
};

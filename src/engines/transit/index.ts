/** The transit engine: encryption and signatures with keys that stay on the server. */
export type * from './key-types.ts';
export { parseTransitValue } from './parse-transit-value.ts';
export { type Transit, transit } from './transit.ts';
export type { TransitKeys } from './transit-keys.ts';
export type * from './transit-types.ts';

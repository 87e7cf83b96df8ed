/** Renders server configuration files. These are pure functions, which use no client, network or disk. */
export { renderSealConfig } from './render-seal-config.ts';
export { renderServerConfig } from './render-server-config.ts';
export type { SealConfig, SealConfigOptions } from './seal-config.ts';
export type { ConfiguredNode, ServerConfig } from './server-config.ts';
